package shard

import (
	"fmt"

	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
)

// To spread one proof over several processes, the committed rows are divided into equal ranges, called shards. A
// coordinator runs the Fiat-Shamir transcript, and turns the work between two challenges into steps, such as "commit to
// the main traces". Participants compute each step's result for their shards, and the coordinator combines the results.
// For a Merkle tree, each shard hashes a subtree, and the coordinator hashes the top levels, called the crown.
//
// This file defines the step, which is the request to the participants. A step may come from another process, so a
// participant validates it first (checkStep). The end of the file divides a proof of work among the shards.

// StepOf is one operation that every shard must finish before the proof continues. It carries all challenges and values
// that the coordinator has fixed before it. A step is immutable, so any participant can run it at any time until the
// proof ends, when the memory of Seen.Chunks is freed. Comments name the kinds of step that read a field.
type StepOf[T field.Element] struct {
	Kind Kind
	Seen SeenOf[T]

	Tree  TreeID      // Commit, CommitFold, Query, Confirm
	Rows  []int       // Query: leaves of the whole tree; a shard answers for those that lie in it
	Nodes []tree.Node // Query: likewise

	// Keep, in Evaluate, says that one participant does all shards of all steps, so nobody else needs the quotient. The
	// participant's accelerator, such as a GPU, may then keep a table's quotient values instead of returning them
	// (Result.Kept). That table's entries in Seen.Chunks are empty in later steps.
	Keep bool

	Spread bool // Open: tables are opened on different cosets, so that more shards have work

	Puzzle challenger.Puzzle // Grind
	Batch  int               // Grind: see Job.Nonces
	Bits   int               // Grind, with Plan.Even: the difficulty, or 0 for the proof of work before the queries
}

// SeenOf holds the challenges and values that the coordinator has fixed so far. Each field is set once.
type SeenOf[T field.Element] struct {
	system.Challenges[T]
	Chunks []matrix.Matrix // the quotient's chunks, by matrix of its commitment; see Participant.Split
	Claims *ClaimsOf[T]    // the opened values
	Betas  []T             // the FRI challenges, by folding round
}

// RunnerOf runs a step for every shard, and returns the results in shard order. It may run a shard on any participant,
// in any order and more than once. The caller owns the results, and may modify everything except their Values.
type RunnerOf[T field.Element] interface {
	RunStep(s *StepOf[T]) ([]ResultOf[T], error)
}

// checkStep returns ErrStep if a step refers to something that the job does not have, or if Seen lacks a value on which
// the step depends. It does not check the lengths of the values in Seen; the step's creator is responsible for those.
func checkStep[T field.Element](j *Job, s *StepOf[T]) error {
	seen := &s.Seen
	// Each condition says that Seen has the inputs of one more phase: the quotient, the openings, and FRI. The opening
	// point ζ must lie outside the base field, which puts it outside every domain. The shards take part in FRI only if
	// the tallest matrix is sharded, which means that it has more rows than the crown's widest level has nodes.
	canEvaluate := seen.Lookups != nil || !j.Sys.Circuit.HasLookups()
	canOpen := canEvaluate && seen.Chunks != nil && seen.Zeta != field.Over[T](j.Sys.Ext).FromBase(seen.Zeta[0])
	canFold := canOpen && seen.Claims != nil && j.LogMax() > j.logCrown
	ok := false
	switch s.Kind {
	case Evaluate:
		ok = canEvaluate
	case Open:
		ok = canOpen
	case Reduce, Fold, Gather:
		ok = canFold
	case Grind:
		ok = isValidGrindStep(j, s)
	case Confirm:
		ok = isValidConfirmStep(j, s)
	case Commit, CommitFold, Query:
		hasInputs := hasCommitmentInputs(seen, s.Tree) || canFold && hasFoldingChallenges(seen, s.Tree)
		ok = hasInputs && j.acceptsTreeSteps(s.Tree) && isQueryInRange(j, s)
	}
	if !ok || len(seen.Betas) > j.shardedFoldCount {
		return fmt.Errorf("%w: the step has kind %d", ErrStep, s.Kind)
	}
	return nil
}

// isValidGrindStep reports whether the job allows the step's difficulty and batch.
func isValidGrindStep[T field.Element](j *Job, s *StepOf[T]) bool {
	bitsInRange := s.Bits > 0 && s.Bits <= challenger.MaxBits
	validBits := s.Bits == 0 || j.Plan.Even && bitsInRange
	return validBits && s.Batch >= 0 && s.Batch < j.BatchesOf(s.Bits)
}

// hasCommitmentInputs reports whether id is the tree of a commitment to matrices, and seen has what they depend on.
func hasCommitmentInputs[T field.Element](seen *SeenOf[T], id TreeID) bool {
	switch id {
	case TreeID{Round: system.Main}, TreeID{Round: system.Random}, keyTree:
		return true
	case TreeID{Round: system.Permutation}:
		return seen.Lookups != nil
	case TreeID{Round: system.Quotient}:
		return seen.Chunks != nil
	}
	return false
}

// hasFoldingChallenges reports whether id is the tree of a folding round, and seen has the challenges of the rounds
// before it.
func hasFoldingChallenges[T field.Element](seen *SeenOf[T], id TreeID) bool {
	isFoldingTree := id == TreeID{Folding: true, Index: id.Index}
	return isFoldingTree && id.Index >= 0 && id.Index <= len(seen.Betas)
}

// isQueryInRange reports whether all queried leaves and nodes exist, and the nodes lie below the crown.
func isQueryInRange[T field.Element](j *Job, s *StepOf[T]) bool {
	leaves := 1 << j.LogLeaves(s.Tree)
	for _, r := range s.Rows {
		if r < 0 || r >= leaves {
			return false
		}
	}
	for _, n := range s.Nodes {
		isLevel := n.Width <= leaves && n.Width&(n.Width-1) == 0
		belowCrown := n.Width > 1<<j.logCrown
		inLevel := n.Index >= 0 && n.Index < n.Width
		if !isLevel || !belowCrown || !inLevel {
			return false
		}
	}
	return true
}

// Owner returns the shard that contains a node. The node's level must have at least as many nodes as there are shards.
func (j *Job) Owner(n tree.Node) int { return n.Index / (n.Width >> j.Plan.LogShards) }

// A proof of work is a search for a nonce. The coordinator cannot know how long it will take, so it sends Grind steps
// with Batch 0, 1, 2 and so on, until a shard finds one. Each batch is a range of nonces that the shards divide equally.
// For example, with 20 bits before the queries and 4 shards, a batch has 2^16 nonces and a shard tries 2^14 of them. In
// batch 1, shard 2 begins at (1·4 + 2)·2^14.
//
// Step.Bits is 0 for the proof of work before the queries, whose difficulty is FRI.QueryPoWBits. With Plan.Even, the
// shards also search most other long proofs of work, and Step.Bits is then the difficulty.

// MaxPuzzle is the maximum number of words in the Puzzle of a step whose Bits is not zero.
const MaxPuzzle = 1 << 10

// logBatch returns the log of the number of proof-of-work nonces that all shards together try in one step with the
// given Step.Bits. Before the queries, a batch is 1/16 of the expected number of tries, so that about 1/32 of that
// number is wasted. The other proofs of work are many and shorter, so their batch is half of the expected number,
// which takes fewer steps. A batch has at least one nonce for each shard.
func (j *Job) logBatch(bits int) int {
	if bits == 0 {
		return max(j.Sys.FRI.QueryPoWBits-4, j.Plan.LogShards)
	}
	return max(bits-1, j.Plan.LogShards)
}

// NonceEnd is the exclusive upper bound of the nonces. It admits every element of a 31-bit field.
func (j *Job) NonceEnd() uint32 { return uint32(min(j.Sys.Ext.Base.Modulus(), 1<<31)) }

// BatchesOf is Batches for any Step.Bits.
func (j *Job) BatchesOf(bits int) int { return int(j.NonceEnd()-1)>>j.logBatch(bits) + 1 }

// NoncesOf is Nonces for any Step.Bits.
func (j *Job) NoncesOf(bits, batch, shard int) (from, to uint32) {
	n, p := uint32(1)<<(j.logBatch(bits)-j.Plan.LogShards), j.NonceEnd()
	from = uint32(batch<<j.Plan.LogShards+shard) * n
	return min(from, p), min(from+n, p)
}

// includesRound reports whether the shards open a commitment. They open every commitment, except that the deprecated
// tasks (TaskOf) have no chunks and leave the quotient to the coordinator.
func (s *SeenOf[T]) includesRound(k system.RoundKind) bool {
	return k != system.Quotient || s.Chunks != nil
}
