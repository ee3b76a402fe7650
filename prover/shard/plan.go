//width:any

package shard

import (
	"errors"
	"fmt"
)

// Plan says how a proof is divided into shards, which are equal ranges of the committed rows. The coordinator computes
// the rest, which is called the crown. A plan changes the distribution of the work, but never a byte of the proof.
type Plan struct {
	LogShards int // 2^LogShards shards
	LogCrown  int // the coordinator computes all Merkle levels of at most 2^LogCrown nodes
	LogGather int // the coordinator folds FRI codewords of at most 2^LogGather values
	// Even gives every shard an equal part of each quotient, each opening and each long proof of work. The
	// shards' results then differ from those of the same plan without it. Part.Alone is ignored, and only an
	// accelerator that supports even plans is used (see Accelerator).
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
// and the matrices of at most that many committed rows. The crown always includes the cap and the shards' roots.
func (p Plan) CrownLog(capHeight int) int { return max(p.LogShards, p.LogCrown, capHeight) }
