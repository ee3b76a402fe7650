//width:any

package shard

import (
	"errors"
	"fmt"
)

// The width:any directive above says that this file does not depend on the size of a field element. It is therefore not
// duplicated in the generated copy of the prover for the 64-bit Goldilocks field.

// Plan says how a proof is divided into shards, which are equal ranges of the committed rows. The coordinator, the
// participant that leads the proof, computes what is too small to divide: the top levels of each Merkle tree, which
// are called the crown, and the short FRI codewords. A plan changes the distribution of the work, but never a byte of
// the proof.
type Plan struct {
	LogShards int // 2^LogShards shards
	LogCrown  int // the coordinator computes all Merkle levels of at most 2^LogCrown nodes
	LogGather int // the coordinator folds FRI codewords of at most 2^LogGather values
	// Even divides the quotients, the openings and the long proofs of work equally, where their sizes allow it. The
	// shards' intermediate results then differ from those without Even, although the proof is the same. With Even, the
	// shortcut for a participant that does every shard (the mode Alone) is ruled out.
	Even bool
}

// DefaultPlan returns a plan with one shard, whose LogCrown and LogGather leave small trees and codewords undivided.
func DefaultPlan() Plan { return Plan{LogShards: 0, LogCrown: 12, LogGather: 13} }

// MaxLogShards is the largest valid LogShards.
const MaxLogShards = 10

// ErrPlan is wrapped by Validate's errors.
var ErrPlan = errors.New("shard: invalid plan")

// Validate checks the plan's ranges.
func (p Plan) Validate() error {
	if p.LogShards < 0 || p.LogShards > MaxLogShards {
		return fmt.Errorf("%w: shards: 2^%d, want 2^0 to 2^%d", ErrPlan, p.LogShards, MaxLogShards)
	}
	if p.LogCrown < 0 || p.LogGather < 0 {
		return fmt.Errorf("%w: crown and gather must not be negative", ErrPlan)
	}
	return nil
}

// CrownLog returns the log width of the crown. The coordinator computes the Merkle levels of at most 2^CrownLog nodes,
// and the matrices of at most that many committed rows. The crown always includes the shards' roots and the Merkle
// cap, which is the level of 2^capHeight nodes that serves as the commitment.
func (p Plan) CrownLog(capHeight int) int { return max(p.LogShards, p.LogCrown, capHeight) }
