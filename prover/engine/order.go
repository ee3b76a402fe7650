package engine

import (
	"errors"
	"io"
	"runtime/debug"

	"rpp-node/prover/definition"
	"rpp-node/prover/driver"
	"rpp-node/prover/driver/admission"
	"rpp-node/prover/mask"
	"rpp-node/prover/matrix"
	"rpp-node/prover/stark"
	"rpp-node/prover/verifier"
)

// Order asks for a proof of any kind of circuit, on the user's machine or as a job of a cluster. It is the only maker of
// a driver.Job.
type Order struct {
	Key       *Key
	Statement *verifier.Statement
	Traces    driver.Traces         // stays the caller's
	Seed      *[mask.SeedBytes]byte // of the masks, if the circuit hides; it must be secret and random
	// Plan is set on the user's machine, where the caller has chosen it for the key and has reserved memory for it. The policy is
	// then driver.Local. Without a plan, each attempt chooses its own within Options.MemoryLimit.
	Plan *driver.ProvingPlan
	// Explain, if set, searches for the fault of invalid traces before Diagnose does. It returns nil if it finds none.
	Explain func() error

	// The remaining fields are for an order without a plan.

	// BuiltIn says that the circuit is a family's or an aggregate's. The policy is then driver.BuiltIn, and Explain replaces
	// Diagnose. The traces are driver.GeneratedTraces, and the statement has only the greatest heights that they may have.
	BuiltIn bool
	// CheckWitness is as in driver.Job.
	CheckWitness func(*stark.Witness) error
	// OtherBytes is the memory that the process needs for the job beside the footprint of the proof.
	OtherBytes int64
	// Group is nil unless the proof is split.
	Group *driver.Group
}

// Make returns the encoded proof.
//
// With a plan, the error for invalid traces is that of Diagnose. If they have been used up, it wraps stark.ErrContradiction.
//
// Without a plan, Make uses the accelerator of the options if a GPU supports the circuit and the memory limit allows it. On
// the CPU, it chooses frugal mode if only that fits the memory limit. It dismisses the helpers if its part of a split does
// not fit. It verifies the proof of a user's circuit as a voter will. If such a job itself rules a valid proof out, the error
// is an *InvalidWitness that contains no cell's value, and the accelerator is not blamed.
func (r *Order) Make(o Options) ([]byte, error) {
	if r.Plan != nil {
		return r.followPlan(o)
	}
	if !r.BuiltIn && r.Group == nil {
		o.Frugal = false // For a tenant's job, only the memory limit decides.
	}
	heapLimit := debug.SetMemoryLimit(-1)
	restoreHeap := func() {
		if o.KeepMemory && o.MemoryLimit != 0 { // an attempt limits the heap, which must not slow other work down
			debug.SetMemoryLimit(heapLimit)
		}
	}
	defer restoreHeap()
	job := r.planningJob(&o)
	job.Diagnose = func() error {
		restoreHeap()
		return r.blameWitness(o)
	}
	proof, err := job.Prove(ProverOptions(o))
	return proof, blameTenant(err)
}

// blameWitness returns an *InvalidWitness if the traces of an order without a plan break its circuit.
func (r *Order) blameWitness(o Options) error {
	if r.BuiltIn {
		return r.explain()
	}
	return r.Traces.Inspect(func(traces []matrix.Matrix) error {
		err := r.diagnose(traces, o)
		if err == nil || o.Stop != nil && o.Stop() != nil { // A stopped search has found nothing.
			return err
		}
		return &InvalidWitness{Broken: true, Err: err}
	})
}

// MakeWith serves the promised functions that take the options of the prove function. The policy is driver.Local, and invalid
// traces are not diagnosed. If the memory limit is 0, the options decide the mode, and the process's memory is left alone.
// Otherwise the options must have a device, and the proof is planned and admitted as by Make.
func (r *Order) MakeWith(o stark.Options, memoryLimit int64) ([]byte, error) {
	job := r.job(driver.Local)
	if memoryLimit != 0 {
		r.addPlanning(job, o.Device.Workers(), &Options{MemoryLimit: memoryLimit})
	}
	return job.Prove(o)
}

// followPlan is Make on the user's machine.
func (r *Order) followPlan(o Options) ([]byte, error) {
	defer r.Key.Shrink() // The memory of a key does not include its cosets.
	o.Frugal = r.Plan.Frugal
	if !r.Plan.GPU {
		o.Accelerator = nil
	}
	job := r.job(driver.Local)
	job.Progress = o.Progress
	job.Diagnose = func() error {
		return r.Traces.Inspect(func(traces []matrix.Matrix) error {
			if o.Begin != nil {
				o.Begin(StageCheck)
			}
			return r.diagnose(traces, o)
		})
	}
	return job.Prove(ProverOptions(o))
}

// Help takes part in the proof for which the other end of the stream runs Make. Closing the stream stops it.
func (r *Order) Help(stream io.ReadWriteCloser, o Options) error {
	return blameTenant(r.planningJob(&o).Help(stream, ProverOptions(o)))
}

// LoadState puts the traces into the group's participant state, for a helper that has accepted its invitation itself.
// It admits nothing.
func (r *Order) LoadState(o Options) error {
	_, err := r.planningJob(&o).LoadState(ProverOptions(o))
	return err
}

func (r *Order) explain() error {
	if r.Explain == nil {
		return nil
	}
	return r.Explain()
}

// diagnose returns the first reason why the traces have no valid proof, or nil.
func (r *Order) diagnose(traces []matrix.Matrix, o Options) error {
	if err := r.explain(); err != nil {
		return err
	}
	return Diagnose(r.Key.SystemWithValues(ProverOptions(o).Device), r.Statement, traces, o.Stop)
}

// blameTenant turns the errors for which a job itself is to blame into an *InvalidWitness.
func blameTenant(err error) error {
	if unreadable, ok := errors.AsType[*driver.TracesError](err); ok {
		return &InvalidWitness{Err: unreadable.Err}
	}
	switch {
	case errors.Is(err, driver.ErrUnprovable):
		return &InvalidWitness{Broken: true, Err: err}
	case errors.Is(err, ErrCommitment):
		return &InvalidWitness{Err: err}
	}
	return err
}

func (r *Order) job(policy driver.Policy) *driver.Job {
	return &driver.Job{Key: r.Key.Key, Policy: policy, Traces: r.Traces, Statement: r.Statement, Seed: r.Seed}
}

// planningJob describes an order without a plan to the driver.
func (r *Order) planningJob(o *Options) *driver.Job {
	job := r.job(driver.Tenant)
	if r.BuiltIn {
		job.Policy = driver.BuiltIn
	}
	job.Group, job.Progress, job.CheckWitness = r.Group, o.Progress, r.CheckWitness
	r.addPlanning(job, o.Device.Workers(), o)
	return job
}

// addPlanning lets the driver choose and admit a plan for each attempt. Of the options, it reads those about memory.
func (r *Order) addPlanning(job *driver.Job, workers int, o *Options) {
	dims := &driver.Dimensions{
		Sys: r.Key.Sys, Statement: r.Statement, Workers: workers, Keys: r.Key.Kind(),
		Traces: r.Traces.Memory(), OtherBytes: r.OtherBytes, KeySetupInOtherBytes: true, BuiltIn: r.BuiltIn,
	}
	job.Dimensions, job.ParticipantMemory, job.MemoryLimit = dims, dims.ParticipantMemory, o.MemoryLimit
	job.Admit = func(m driver.Mode) (driver.StageHook, error) { return r.admit(m, dims, o) }
}

// admit checks that an attempt fits, and frees memory for it.
func (r *Order) admit(m driver.Mode, dims *driver.Dimensions, o *Options) (driver.StageHook, error) {
	f := dims.Footprint(m)
	if o.FreeMemory != nil {
		o.FreeMemory(m, f.Peak)
	}
	var file int64 // The heap must leave memory for the files that are mapped.
	if cache := driver.KeyCache(r.Key.Key); cache != nil {
		file = definition.ValuesBytes(r.Key.Sys)
		if cache.Bytes() > dims.KeyBytes(m) {
			cache.Shrink()
		}
	}
	takesOver := dims.Traces.TakenOver(m)
	if !takesOver {
		file += dims.Traces.MappedBytes
	}
	// Most built-in proofs are so short that the collections which hold a process to its predicted peak would slow them down.
	holdsPeak := o.KeepMemory && !m.HoldsPartialLDE() && !r.BuiltIn
	if holdsPeak && admission.KeptPeak(f) <= o.MemoryLimit {
		return admission.RetainWithinPeak(f, file, o.MemoryLimit), nil
	}
	for stage := range f.Mapped {
		f.Mapped[stage] += file
	}
	if !takesOver {
		return Admit(f, o.MemoryLimit, o.KeepMemory)
	}
	if err := CheckMemory(f.Peak, o.MemoryLimit); err != nil {
		return nil, err
	}
	if o.KeepMemory && !m.Frugal {
		return admission.Recycle(f, dims.Traces.HeldBytes, o.MemoryLimit), nil
	}
	return admission.ResetAndMinimize(f, o.MemoryLimit), nil
}
