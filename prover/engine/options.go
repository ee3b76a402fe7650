//width:any

package engine

import (
	"io"

	"rpp-node/prover/device"
	"rpp-node/prover/driver"
	"rpp-node/prover/shard"
	"rpp-node/prover/split"
	"rpp-node/prover/stark"
)

// Options say how a proof of any kind of circuit is made. No option changes its bytes.
type Options struct {
	Device      *device.CPU
	Accelerator shard.Accelerator // Goldilocks never uses it.
	Plan        shard.Plan
	Frugal      bool
	// Begin, if set, is called when a stage begins.
	Begin func(stark.Stage)
	// Stop, if set, is called before every step. An error from it ends the proof.
	Stop func() error

	// Progress, if set, gets the fractions of an attempt's work that are done, and that are done or under way. It is called
	// before each stage, and between the shards of a split or frugal proof, perhaps concurrently.
	Progress func(done, begun float64)

	// The remaining options do not apply to an Order that has a plan.

	// MemoryLimit refuses a proof that needs more bytes, and keeps the process below that size. 0 means no limit.
	MemoryLimit int64
	// FreeMemory, if set, is called before each attempt is admitted, with its mode and its predicted peak.
	FreeMemory func(m driver.Mode, peakBytes int64)
	// KeepMemory keeps the buffers that the next proof can use, within MemoryLimit.
	KeepMemory bool
	// Group is nil unless the proof is split.
	Group *Group
}

// StageCheck begins when an Order that has a plan searches its traces for a broken row.
const StageCheck stark.Stage = "check"

// Group is one participant's view of a split proof. Every participant has the witness.
type Group struct {
	// State is empty or belongs to this proof. The caller releases it.
	State *StateHolder
	// Helpers are the coordinator's streams to its helpers.
	Helpers []io.ReadWriteCloser
	// Shares, if set, is the number of shards with which each participant begins, the coordinator first.
	Shares []int
	// Relay, if set, carries the quotient from the coordinator to all helpers.
	Relay io.ReadWriteCloser
	// Clock, if set, lets participants steal the shards of a late participant.
	Clock *split.Clock
	// Listener, if set, lets helpers join the proof that this participant coordinates.
	Listener *driver.Listener
}

// StateHolder holds a participant's data of one proof, for any field and any kind of circuit. The zero value is empty.
type StateHolder struct {
	// Held is the *Participant of the field whose proof uses the holder.
	Held interface {
		Journal() []split.Entry
		Made() shard.Work
		Release()
	}
}

// Progress returns the journal and the work so far.
func (s *StateHolder) Progress() ([]split.Entry, shard.Work) {
	if s.Held == nil {
		return nil, shard.Work{}
	}
	return s.Held.Journal(), s.Held.Made()
}

// Release gives the buffers back, and leaves the holder empty.
func (s *StateHolder) Release() {
	if s.Held != nil {
		s.Held.Release()
		s.Held = nil
	}
}
