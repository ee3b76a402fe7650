package shard

import (
	"fmt"

	"rpp-node/prover/system"
)

// PartMode says which shards a participant does, and how it trades memory for recomputation.
type PartMode uint8

const (
	// Shared does the shards that are requested, and holds their blocks. If Part.Blocks allows too few, some blocks take
	// turns in one buffer.
	Shared PartMode = iota
	// SharedFrugal is Shared with a limit in Part.Blocks. It also gives the queries some memory to compute just the rows
	// that they read, instead of whole blocks (reserveForQueries).
	SharedFrugal
	// Alone does every shard. It extends each matrix once, into one buffer.
	Alone
	// Frugal does every shard. It holds one coset of each matrix, which it converts in place into the next. Each shard
	// must be one coset, so a blow-up of 8 needs 8 shards.
	Frugal
)

// Part says how much of a job a participant does. The zero value is valid for every job.
type Part struct {
	Mode PartMode
	// Consume lets the participant extend a trace in place if its buffer has the capacity, and free the buffers of the
	// traces (matrix.Put) after their last use. In the mode Frugal, the participant then serves only one proof, because
	// it also frees the later commitments when their queries are answered.
	Consume bool

	// The remaining fields, and a plan that is even, are only for the two shared modes.

	// Blocks, unless it is 0, limits the rows that the participant holds. The unit is a shard, or a coset of the traces'
	// height if that is larger. The participant computes the rows of further shards again as needed.
	Blocks int
	// Accelerator, if set, does most steps.
	Accelerator Accelerator
}

// SolePart returns the part of the only participant of a proof, and the plan that this part needs. With an accelerator,
// which may be nil, the proof is not frugal.
func SolePart(s *system.System, plan Plan, frugal bool, accelerator Accelerator) (Part, Plan) {
	plan.Even = false // There is nobody to share the work with.
	switch {
	case accelerator != nil:
		return Part{Mode: Shared, Accelerator: accelerator}, plan
	case frugal:
		plan.LogShards = s.FRI.LogBlowup
		return Part{Mode: Frugal}, plan
	}
	return Part{Mode: Alone}, plan
}

// DoesAllShards reports whether the mode is Alone or Frugal.
func (m PartMode) DoesAllShards() bool { return m == Alone || m == Frugal }

// check refuses a part whose fields contradict each other or the job's plan.
func (p Part) check(j *Job) error {
	switch {
	case p.Mode > Frugal || p.Blocks < 0:
		return fmt.Errorf("%w: a participant has the mode %d and %d blocks", ErrPlan, p.Mode, p.Blocks)
	case p.Mode.DoesAllShards() && (p.Blocks != 0 || p.Accelerator != nil || j.Plan.Even):
		return fmt.Errorf("%w: a participant that does every shard takes no limit on blocks, no accelerator and no even plan", ErrPlan)
	case p.Mode == Frugal && j.Plan.LogShards != j.Sys.FRI.LogBlowup:
		return fmt.Errorf("%w: a frugal participant needs 2^%d shards, not 2^%d", ErrPlan, j.Sys.FRI.LogBlowup, j.Plan.LogShards)
	case p.Mode == SharedFrugal && p.Blocks == 0:
		return fmt.Errorf("%w: a frugal participant of a split needs a limit on blocks", ErrPlan)
	}
	return nil
}

// slots is the number of blocks that the participant may hold at once, or 0 for any number.
func (p Part) slots() int {
	if p.Mode == Frugal {
		return 1
	}
	return p.Blocks
}
