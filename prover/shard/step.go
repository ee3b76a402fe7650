package shard

import (
	"fmt"

	"rpp-node/prover/challenger"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
)

// StepOf is one barrier of a proof: the same task for every shard, with all that the conductor has
// decided before it. Nobody changes a step, so it can be given to anyone, at any time until the
// proof ends: then the memory of its chunks is gone.
type StepOf[T field.Element] struct {
	Kind Kind
	Seen SeenOf[T]

	Tree  TreeID      // Commit, CommitFold, Query, Confirm
	Rows  []int       // Query: leaves of the whole tree; a shard answers for those that it has
	Nodes []tree.Node // Query: likewise

	// Keep, in Evaluate, says that one participant does all shards of all steps. Its accelerator may then
	// keep the values (Result.Kept), and the chunks of those tables are empty in later steps.
	Keep bool

	Spread bool // Open: tables are opened on different cosets, so that all shards have work

	Puzzle challenger.Puzzle // Grind
	Batch  int               // Grind: see Job.Nonces
	Bits   int               // Grind, if the plan is even: the difficulty, or 0 for the proof of work before the queries
}

// SeenOf is what the conductor has decided so far. Each part is set once.
type SeenOf[T field.Element] struct {
	system.Challenges[T]
	Chunks []matrix.Matrix // of the quotient, by matrix of its commitment: Participant.Split
	Claims *ClaimsOf[T]
	Betas  []T // by round of folding
}

// RunnerOf has every shard do a step, anywhere, in any order and as often as it likes, and returns
// the results in the order of the shards. They become the caller's, who changes all but their Values.
type RunnerOf[T field.Element] interface {
	RunStep(s *StepOf[T]) ([]ResultOf[T], error)
}

// checkStep refuses a step that asks for what the job does not have, or lacks a decision that it
// depends on. The lengths of the decisions themselves are their maker's to get right.
func checkStep[T field.Element](j *Job, s *StepOf[T]) error {
	seen := &s.Seen
	lookups := seen.Lookups != nil || !j.Sys.Circuit.HasLookups()
	opened := lookups && seen.Chunks != nil && seen.Zeta != field.Over[T](j.Sys.Ext).FromBase(seen.Zeta[0]) // outside every domain
	claimed := opened && seen.Claims != nil && j.LogMax() > j.logCrown
	ok := false
	switch s.Kind {
	case Evaluate:
		ok = lookups
	case Open:
		ok = opened
	case Reduce, Fold, Gather:
		ok = claimed
	case Grind:
		ok = (s.Bits == 0 || j.Plan.Even && s.Bits > 0 && s.Bits <= challenger.MaxBits) && s.Batch >= 0 && s.Batch < j.BatchesOf(s.Bits)
	case Confirm:
		ok = isValidConfirmStep(j, s)
	case Commit, CommitFold, Query:
		switch id := s.Tree; id {
		case TreeID{Round: system.Main}, TreeID{Round: system.Random}, keyTree:
			ok = true
		case TreeID{Round: system.Permutation}:
			ok = seen.Lookups != nil
		case TreeID{Round: system.Quotient}:
			ok = seen.Chunks != nil
		case TreeID{Folding: true, Index: id.Index}:
			ok = claimed && id.Index >= 0 && id.Index <= len(seen.Betas)
		}
		ok = ok && j.acceptsTreeSteps(s.Tree) && isQueryInRange(j, s)
	}
	if !ok || len(seen.Betas) > j.shardedFoldCount {
		return fmt.Errorf("%w: the step has kind %d", ErrStep, s.Kind)
	}
	return nil
}

// isQueryInRange reports whether all that a query asks for lies with the shards.
func isQueryInRange[T field.Element](j *Job, s *StepOf[T]) bool {
	leaves := 1 << j.LogLeaves(s.Tree)
	for _, r := range s.Rows {
		if r < 0 || r >= leaves {
			return false
		}
	}
	for _, n := range s.Nodes {
		if n.Width <= 1<<j.logCrown || n.Width > leaves || n.Width&(n.Width-1) != 0 || n.Index < 0 || n.Index >= n.Width {
			return false
		}
	}
	return true
}

// Owner is the shard in which a node lies, of a level that is at least as wide as there are shards.
func (j *Job) Owner(n tree.Node) int { return n.Index / (n.Width >> j.Plan.LogShards) }

// MaxPuzzle is the most words of the puzzle of a step that has Bits.
const MaxPuzzle = 1 << 10

// logBatch is the log of the witnesses that all shards try in one step, for a Step.Bits. Before the queries, that is a
// sixteenth of those that are tried on average, so that a thirty-second is tried in vain. The other proofs of work
// are many and shorter, so they take fewer steps.
func (j *Job) logBatch(bits int) int {
	if bits == 0 {
		return max(j.Sys.FRI.QueryPoWBits-4, j.Plan.LogShards)
	}
	return max(bits-1, j.Plan.LogShards)
}

// nonceEnd bounds the witnesses that shards try. That is every element of a 31-bit field.
func (j *Job) nonceEnd() uint32 { return uint32(min(j.Sys.Ext.Base.Modulus(), 1<<31)) }

// Batches is how many steps of grinding before the queries try every element of the field below 2^31.
func (j *Job) Batches() int { return j.BatchesOf(0) }

// BatchesOf is Batches for any Step.Bits.
func (j *Job) BatchesOf(bits int) int { return int(j.nonceEnd()-1)>>j.logBatch(bits) + 1 }

// Nonces are the witnesses that a shard tries in a batch before the queries. They ascend with both.
func (j *Job) Nonces(batch, shard int) (from, to uint32) { return j.NoncesOf(0, batch, shard) }

// NoncesOf is Nonces for any Step.Bits.
func (j *Job) NoncesOf(bits, batch, shard int) (from, to uint32) {
	n, p := uint32(1)<<(j.logBatch(bits)-j.Plan.LogShards), j.nonceEnd()
	from = uint32(batch<<j.Plan.LogShards+shard) * n
	return min(from, p), min(from+n, p)
}

// includesRound reports whether shards open a commitment: all, but for tasks.
func (s *SeenOf[T]) includesRound(k system.RoundKind) bool {
	return k != system.Quotient || s.Chunks != nil
}
