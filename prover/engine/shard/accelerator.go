package shard

import (
	"errors"
	"fmt"
	"slices"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// A participant computes the steps of a proof for its shards, which are ranges of the committed rows. If it has a GPU,
// doShard passes most steps to that. A GPU can fail in the middle of a proof, and the proof should survive. Results do
// not depend on where they are computed, so the CPU takes over and recomputes what was in the GPU's memory:
//
//	the accelerator returns        what follows (fallBackToCPU)
//	no error                       the result is used
//	ErrDenominator or ErrWrong     the proof ends
//	any other error                the accelerator is released, and the CPU does this step and all later ones
//
// Hiding (zero-knowledge) proofs need more care, because a faulty GPU could reveal the witness. See runsOnAccelerator
// and checkAcceleratorSubtree.

// Accelerator is a device with separate memory, such as a GPU, which does the steps of a participant. The work that is
// not divided into shards stays on the CPU. That is the crown: the tops of the Merkle trees, and the short matrices.
type Accelerator interface {
	// Take begins a job. The traces must stay unchanged until the returned job is released.
	Take(j *Job, traces []matrix.Matrix) Accelerated
	// FillsPermutations reports whether the accelerator computes the columns of Poseidon2 permutations of width 16 over
	// the field (deferred.go). If so, it must call Job.Given before it reads a trace.
	FillsPermutations(f *field.Field) bool
}

// Accelerated is an AcceleratedOf for the element type of its job's extension field.
type Accelerated interface{ Release() }

// AcceleratedOf is a job on an Accelerator. ErrDenominator and ErrWrong end the proof. After any other error, the job
// is released, and the CPU does that step and all later ones.
type AcceleratedOf[T field.Element] interface {
	Accelerated
	// Terminal returns the total of the lookup fractions of a sharded table.
	Terminal(c *system.Challenges[T], table int) (T, error)
	// Quotient is Participant.Quotient for a sharded table, whose quotient has more chunks than the blow-up.
	Quotient(c *system.Challenges[T], table int) ([]T, error)
	// Start begins a step that has been checked, and returns without waiting for it. The host then waits only once for
	// all shards of a step, or for several steps. To start a step again before its Do has no effect. The accelerator
	// may use the workers of host during its own calls, until it is released.
	Start(s *StepOf[T], shards []int, host device.Device)
	// Do is Participant.Do for a step that has been checked. It recognises a started step by its pointer.
	Do(s *StepOf[T], shard int) (ResultOf[T], error)
}

// fallBackToCPU reports whether err is a failure of the accelerator after which the CPU can take over. If so, it
// releases the accelerator, and the caller must repeat the operation.
func (p *participant[T]) fallBackToCPU(err error) bool {
	if p.accel == nil || err == nil {
		return false
	}
	if errors.Is(err, ErrDenominator) || errors.Is(err, ErrWrong) { // These errors end the proof.
		return false
	}
	p.accel.Release()
	p.dropLookups() // The CPU's lookup columns lack the sharded tables, which the accelerator computed.
	p.dropMasked()  // So do its masked traces.
	p.accel, p.accelShards = nil, nil
	return true
}

// runsOnAccelerator reports whether the accelerator does a step. Three kinds of step stay on the CPU:
//
//   - the steps for the tree of the preprocessed columns (keyTree);
//   - the Confirm steps, which compute checksums of the random masks that hide the witness;
//   - the grinding (proof of work) of a hiding proof.
//
// Grinding stays because its nonce determines the queries. All attempts at a hiding proof use the same masks, so they
// must open the same rows, or together they would reveal more rows. They agree by taking the smallest valid nonce. If a
// faulty accelerator missed that nonce, the proof would still be valid, and nobody would notice.
func (p *participant[T]) runsOnAccelerator(s *StepOf[T]) bool {
	if p.accel == nil {
		return false
	}
	grindsHidingProof := s.Kind == Grind && p.job.Sys.Hides()
	return !grindsHidingProof && s.Tree != keyTree && s.Kind != Confirm
}

// Start lets the accelerator begin a step in the background. It ignores an invalid step.
func (p *participant[T]) Start(s *StepOf[T], shards ...int) {
	if p.runsOnAccelerator(s) && p.checkShards(s, shards) == nil {
		p.accel.Start(s, shards, p.dev)
	}
}

// extendOnAccelerator lets the accelerator begin the low-degree extension for a commitment ahead of its Commit step. To
// ask for that alone, it starts a Commit step without shards.
func (p *participant[T]) extendOnAccelerator(k system.RoundKind) {
	p.Start(&StepOf[T]{Kind: Commit, Tree: TreeID{Round: k}, Seen: SeenOf[T]{Challenges: p.challenges, Chunks: p.chunks}})
}

// doOnAccelerator runs a step on the accelerator, and records three facts for later:
//
//   - accelShards has the shards that the accelerator has committed to, which Holds reports.
//   - accelCrownNodes has the top digests of a hiding proof's subtrees, for checkAcceleratorSubtree.
//   - accelKeptQuotient says that some quotient values stayed on the accelerator. If it fails, restoreChunks must
//     recompute them.
func (p *participant[T]) doOnAccelerator(s *StepOf[T], shard int) (ResultOf[T], error) {
	r, err := p.accel.Do(s, shard)
	if err == nil && s.Kind == Commit && !slices.Contains(p.accelShards, shard) {
		p.accelShards = append(p.accelShards, shard)
	}
	buildsSubtree := s.Kind == Commit || s.Kind == CommitFold
	if err == nil && p.job.Sys.Hides() && buildsSubtree {
		p.accelCrownNodes[treeKey{s.Tree, shard}] = slices.Clone(r.Digests)
	}
	p.accelKeptQuotient = p.accelKeptQuotient || r.Kept
	return r, err
}

// checkAcceleratorSubtree runs before the CPU opens rows of a shard for the queries. If an accelerator committed to those
// rows of a hiding proof and then failed, it checks that the CPU's subtree has the same top digests. Wrong masks could
// reveal the witness, and the accelerator may have failed before it could check its own.
func (p *participant[T]) checkAcceleratorSubtree(s *StepOf[T], shard int) error {
	top, ok := p.accelCrownNodes[treeKey{s.Tree, shard}]
	if !ok {
		return nil
	}
	rebuilt := p.subtree(&s.Seen, s.Tree, shard)
	if !slices.Equal(top, rebuilt.Top()) {
		return fmt.Errorf("%w: a Merkle tree that it built before it failed differs from the tree on the CPU", ErrWrong)
	}
	return nil
}
