package shard

import (
	"errors"
	"fmt"
	"slices"

	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// Accelerator is a device with separate memory, such as a GPU, which does the steps of a participant. The crown (the
// tree tops and the short matrices, which are not sharded) stays on the CPU. If Plan.Even is set, which spreads
// more of the work evenly over the shards, an accelerator is used only if it has a method TakesEvenPlans() bool that
// returns true.
type Accelerator interface {
	// Take begins a job. The traces must stay unchanged until the returned job is released.
	Take(j *Job, traces []matrix.Matrix) AcceleratedOf[field.E]
}

// AcceleratedOf is a job on an Accelerator. ErrDenominator and ErrWrong end the proof. After any other error, the job
// is released, and the CPU does that step and all later ones.
type AcceleratedOf[T field.Element] interface {
	// Terminal returns the total of the lookup fractions of a sharded table.
	Terminal(c *system.Challenges[T], table int) (T, error)
	// Do is Participant.Do for a step that has been checked.
	Do(s *StepOf[T], shard int) (ResultOf[T], error)
	Release()
}

// StarterOf is implemented by an AcceleratedOf that can work while the host goes on. The host then waits only once
// for all shards of a step, or for several steps.
type StarterOf[T field.Element] interface {
	// Start begins a step that has been checked, and returns without waiting for it. Do, with the same
	// pointer, returns a shard's result or the error. To start a step again before that has no effect.
	// The accelerator may use the workers of host during its own calls, until it is released.
	Start(s *StepOf[T], shards []int, host device.Device)
}

// acceleratorFor returns the accelerator if it supports the plan, and otherwise nil.
func acceleratorFor(plan Plan, a Accelerator) Accelerator {
	if even, ok := a.(interface{ TakesEvenPlans() bool }); plan.Even && !(ok && even.TakesEvenPlans()) {
		return nil
	}
	return a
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
	p.dropLookups() // they lack the sharded tables, which the accelerator computed
	p.dropMasked()  // likewise
	p.accel, p.accelShards = nil, nil
	return true
}

// runsOnAccelerator reports whether the accelerator does a step. The CPU does the steps for the preprocessed tree, the
// Confirm steps (checksums of masks), and the grinding of a hiding (zero-knowledge) proof.
//
// All attempts at a hiding proof must choose the same queries, or they would reveal further rows under the same masks.
// The queries depend on the nonce, so grinding must find the smallest. If a faulty accelerator missed it, the proof
// would still be valid, and nobody would notice.
func (p *participant[T]) runsOnAccelerator(s *StepOf[T]) bool {
	if p.accel == nil {
		return false
	}
	grindsHidingProof := s.Kind == Grind && p.job.Sys.Hides()
	return !grindsHidingProof && s.Tree != keyTree && s.Kind != Confirm
}

// Start lets the accelerator begin a step in the background, if it can. It ignores an invalid step.
func (p *participant[T]) Start(s *StepOf[T], shards ...int) {
	if starter, ok := p.accel.(StarterOf[T]); ok && p.runsOnAccelerator(s) && p.checkShards(s, shards) == nil {
		starter.Start(s, shards, p.dev)
	}
}

// extendOnAccelerator lets the accelerator extend the matrices of a commitment. It starts the Commit step with an empty
// list of shards.
func (p *participant[T]) extendOnAccelerator(k system.RoundKind) {
	p.Start(&StepOf[T]{Kind: Commit, Tree: TreeID{Round: k}, Seen: SeenOf[T]{Challenges: p.challenges, Chunks: p.chunks}})
}

// doOnAccelerator runs a step on the accelerator, and records what the CPU needs if it has to take over later.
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

// checkAcceleratorSubtree compares the CPU's subtree with the one that a failed accelerator has contributed to a hiding
// proof. Wrong masks could reveal the witness, and the accelerator may have failed before it could check its own.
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
