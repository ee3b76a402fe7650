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

// Accelerator is a device with memory of its own, which does the steps of a participant. The crown stays
// with the participant's processor. Under an even plan, an accelerator is used only if it has a method
// TakesEvenPlans() bool that returns true.
type Accelerator interface {
	// Take begins a job. The traces stay unchanged until it is released.
	Take(j *Job, traces []matrix.Matrix) AcceleratedOf[field.E]
}

// AcceleratedOf is a job on an Accelerator. After any error but ErrDenominator and ErrWrong it is released,
// and the processor does that step and all later ones.
type AcceleratedOf[T field.Element] interface {
	// Terminal is the total of the lookup columns of a table that is cut.
	Terminal(c *system.Challenges[T], table int) (T, error)
	// Do is Participant.Do for a step that has been checked.
	Do(s *StepOf[T], shard int) (ResultOf[T], error)
	Release()
}

// StarterOf is implemented by an AcceleratedOf that can work while the host goes on. It then needs to be
// waited for only once for all shards of a step, or for several steps.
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

// fallBackToCPU reports whether the accelerator has failed with err, and if so lets it go.
func (p *participant[T]) fallBackToCPU(err error) bool {
	if p.accel == nil || err == nil || errors.Is(err, ErrDenominator) || errors.Is(err, ErrWrong) {
		return false
	}
	p.accel.Release()
	p.dropLookups() // they lack the tables that are cut
	p.dropMasked()  // likewise
	p.accel, p.accelShards = nil, nil
	return true
}

// runsOnAccelerator reports whether the accelerator does a step. It does not grind for a hiding proof: if it missed the smallest
// nonce, the proof would be valid, and another attempt would open the same masks at other rows. Nor does it hash a key, or
// confirm the crown.
func (p *participant[T]) runsOnAccelerator(s *StepOf[T]) bool {
	return p.accel != nil && (s.Kind != Grind || !p.job.Sys.Hides()) && s.Tree != keyTree && s.Kind != Confirm
}

func (p *participant[T]) Start(s *StepOf[T], shards ...int) {
	if starter, ok := p.accel.(StarterOf[T]); ok && p.runsOnAccelerator(s) && p.checkShards(s, shards) == nil {
		starter.Start(s, shards, p.dev)
	}
}

// extendOnAccelerator lets the accelerator extend the matrices of a commitment. It starts the Commit step for no shard.
func (p *participant[T]) extendOnAccelerator(k system.RoundKind) {
	p.Start(&StepOf[T]{Kind: Commit, Tree: TreeID{Round: k}, Seen: SeenOf[T]{Challenges: p.challenges, Chunks: p.chunks}})
}

// doOnAccelerator has the accelerator do a step.
func (p *participant[T]) doOnAccelerator(s *StepOf[T], shard int) (ResultOf[T], error) {
	r, err := p.accel.Do(s, shard)
	if err == nil && s.Kind == Commit && !slices.Contains(p.accelShards, shard) {
		p.accelShards = append(p.accelShards, shard)
	}
	if err == nil && p.job.Sys.Hides() && (s.Kind == Commit || s.Kind == CommitFold) {
		p.accelCrownNodes[treeKey{s.Tree, shard}] = slices.Clone(r.Digests)
	}
	p.accelKeptQuotient = p.accelKeptQuotient || r.Kept
	return r, err
}

// checkAcceleratorSubtree compares the CPU's subtree with the subtree that a failed accelerator has contributed to a hiding
// proof. The accelerator may have failed before it could check its masks.
func (p *participant[T]) checkAcceleratorSubtree(s *StepOf[T], shard int) error {
	if top, ok := p.accelCrownNodes[treeKey{s.Tree, shard}]; ok && !slices.Equal(top, p.subtree(&s.Seen, s.Tree, shard).Top()) {
		return fmt.Errorf("%w: a Merkle tree that it built before it failed differs from the tree on the CPU", ErrWrong)
	}
	return nil
}
