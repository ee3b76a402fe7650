package options

import (
	"io"

	"rpp-node/prover/device"
	"rpp-node/prover/driver"
	"rpp-node/prover/engine"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/shard"
	"rpp-node/prover/soundness"
	"rpp-node/prover/split"
	"rpp-node/prover/stark"
)

// Options say how a proof is made; none changes it. The zero value proves on all CPU cores.
type Options struct {
	Device *device.CPU
	Plan   shard.Plan
	// Accelerator, if set, does this process's steps, and the proof is verified. An error that wraps
	// shard.ErrWrong says that it is not to be trusted. Not with Frugal.
	Accelerator shard.Accelerator
	// Floor is the fewest proven bits that are acceptable.
	Floor float64
	// MemoryLimit keeps the process below this many bytes, or is 0 for no limit. A proof that would exceed it gives up
	// the accelerator and the helpers, and then switches to frugal mode. If that does not suffice, the error is a
	// *proving.MemoryError with the least memory that would.
	MemoryLimit int64
	// KeepMemory says that the process will go on making proofs: it keeps, within
	// MemoryLimit, what the next one can use.
	KeepMemory bool
	// Frugal takes less memory and more time: see stark.Options.
	Frugal bool
	// Helpers share the work. One that fails costs its shards only; the proof is verified, and a
	// wrong result from a helper that makes it invalid is an ErrFault. Not with Frugal.
	Helpers []*Helper
	// Shares, if set, is the number of shards with which each participant begins, this process first. Otherwise
	// the numbers are equal.
	Shares []int
	// Relay, if set, carries the quotient from the coordinator to all helpers. The coordinator writes it there once and closes
	// the stream, and each helper reads a copy from its own Relay. Without it, each helper's stream carries the quotient.
	Relay io.ReadWriteCloser
	// HelpersHaveWitness says that they run Seat.Help, not Help.
	HelpersHaveWitness bool
	// Clock, if set, has shards taken from participants who are late. A helper who still is when the
	// proof ends is dropped.
	Clock *split.Clock
	// Seat is this participant's state. If set, the proof is sharded even without Helpers, and Seat keeps its journal.
	// It must be empty or belong to this proof. The caller keeps ownership.
	Seat *Seat
	// Checked, if set, is told the bits that the proof will have, before it is made.
	Checked func(soundness.Report)
	// Begin, if set, is told when a stage begins.
	Begin func(stark.Stage)
	// Progress, if set, gets the fractions of the proof's work that are done, and that are done or under way. It is called
	// before each stage, and between the shards of a split or frugal proof, perhaps concurrently.
	Progress func(done, begun float64)
	// Stop, if set, is called before every step. An error from it ends the proof with that error.
	Stop func() error
}

// ForEngine converts the options. Group converts those about helpers.
func ForEngine(o *Options) engine.Options {
	return engine.Options{
		Device: o.Device, Accelerator: o.Accelerator, Plan: o.Plan, Frugal: o.Frugal,
		Begin: o.Begin, Stop: o.Stop, Progress: o.Progress, MemoryLimit: o.MemoryLimit, KeepMemory: o.KeepMemory,
	}
}

// AdmitTraces frees memory for the proof of traces that lie outside the Go heap, and for otherBytes beside it. It returns the options
// with which to call stark.Prove, which name the mode that fits the memory limit. If no mode fits, the error is a *proving.MemoryError.
func (o *Options) AdmitTraces(pk *stark.Key, heights []int, otherBytes int64) (stark.Options, error) {
	if err := required.NonZero("proving key", pk); err != nil {
		return stark.Options{}, err
	}
	dims := driver.BuiltInDimensions(pk.Sys, heights, o.Device.Workers())
	dims.OtherBytes = otherBytes
	plans := dims.Plans(driver.Mode{Frugal: o.Frugal, GPU: o.Accelerator != nil, Split: o.Seat != nil})
	plan := plans[0]
	if !plan.Split { // The result could not tell the caller to give up its group.
		plan = plans.Choose(o.MemoryLimit)
	}
	onStage, err := engine.Admit(plan.Footprint, o.MemoryLimit, o.KeepMemory)
	if err != nil {
		return stark.Options{}, err
	}
	how := engine.ProverOptions(ForEngine(o))
	how.Frugal = plan.Frugal
	if !plan.GPU {
		how.Accelerator = nil
	}
	how.Begin = func(s stark.Stage) {
		onStage(s)
		if o.Begin != nil {
			o.Begin(s)
		}
	}
	return how, nil
}
