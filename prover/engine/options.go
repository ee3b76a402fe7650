//width:any

package engine

import (
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/system/weakness"
)

// Options say how a proof of any kind of circuit is made. No option changes its bytes.
type Options struct {
	Device      device.Device     // nil for all CPU cores
	Accelerator shard.Accelerator // For Goldilocks, it must be a usercircuit.Accelerator.
	Plan        shard.Plan
	Group       *Group // nil unless the proof is split
	// Begin, if set, is called when a stage begins.
	Begin func(stark.Stage)
	// Stop, if set, is called before every step. An error from it ends the proof.
	Stop func() error

	// Progress, if set, gets the fractions of an attempt's work that are done, and that are done or under way. It is called
	// before each stage, and between the shards of a split or frugal proof, perhaps concurrently.
	Progress func(done, begun float64)

	// OnVerified, if set, makes the job verify its proof in every mode, and is called if the verifier accepts the proof.
	// It changes no result, so the policy Local still returns a CPU's proof that the verifier refuses.
	OnVerified func()

	// Accepted has the weaknesses of the traces that the user accepts. Only weakness.RevealedBus is one.
	Accepted weakness.Set

	// The next four options are for choosing a plan, so they do not apply to a Job that has one.

	// Frugal asks for the plan that needs the least memory. It cannot be combined with a Group.
	Frugal bool
	// MemoryLimit keeps the process below this many bytes, or is 0 for no limit. A proof that would exceed it gives up the
	// accelerator and the helpers, and then switches to frugal mode. If that does not suffice, the error is a *MemoryError.
	MemoryLimit int64
	// FreeMemory, if set, is called before each attempt is admitted, with its mode and its predicted peak.
	FreeMemory func(m Mode, peakBytes int64)
	// KeepMemory keeps the buffers that the next proof can use, within MemoryLimit.
	KeepMemory bool
}

// CPU returns the device, or all CPU cores if there is none.
func (o Options) CPU() device.Device {
	if o.Device == nil {
		return new(device.CPU)
	}
	return o.Device
}

// StageCheck begins when a job with the policy Local searches its traces for a broken row.
const StageCheck stark.Stage = "check"

// Group is one participant's view of a split proof.
type Group struct {
	// State is empty or belongs to this proof. The caller releases it.
	State *StateHolder
	// Helpers are the coordinator's connections to its helpers.
	Helpers []*split.Peer
	// Shares, if set, is the number of shards with which each participant begins, the coordinator first.
	Shares []int
	// Relay, if set, carries the quotient from the coordinator to all helpers.
	Relay *split.Peer
	// Clock, if set, lets participants steal the shards of a late participant.
	Clock *split.Clock
	// Listener, if set, lets helpers join the proof that this participant coordinates.
	Listener *split.Listener
}

// StateHolder holds a participant's data of one proof, for any field and any kind of circuit. The zero value is empty.
type StateHolder struct {
	// Held is the *SplitState of the field whose proof uses the holder.
	Held interface {
		Progress() ([]split.Entry, shard.Work)
		Release()
	}
}

// Progress returns the journal and the work so far.
func (s *StateHolder) Progress() ([]split.Entry, shard.Work) {
	if s.Held == nil {
		return nil, shard.Work{}
	}
	return s.Held.Progress()
}

// Release gives the buffers back, and leaves the holder empty.
func (s *StateHolder) Release() {
	if s.Held != nil {
		s.Held.Release()
		s.Held = nil
	}
}
