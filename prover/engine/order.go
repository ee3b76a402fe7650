package engine

import (
	"errors"
	"io"
	"runtime/debug"

	"rpp-node/prover/definition"
	"rpp-node/prover/driver"
	"rpp-node/prover/driver/admission"
	"rpp-node/prover/mask"
	"rpp-node/prover/spec"
	"rpp-node/prover/stark"
	"rpp-node/prover/verifier"
)

// Order is a job of a cluster that asks for a proof of a user's own circuit. The caller has
// checked the statement and the traces against the spec.
type Order struct {
	Key       *Key
	Spec      *spec.Spec
	Statement *verifier.Statement
	Traces    definition.TraceFile
	// TracesInMemory, if set, holds the same file. A participant of a split then needs no copy of the traces,
	// but the file must stay as it is until the seat is released.
	TracesInMemory []byte
	Seed           *[mask.SeedBytes]byte // of the masks, if the circuit hides
	// OtherBytes is the memory that the process needs for the job beside the footprint of the proof.
	OtherBytes int64
	// Group is nil unless the proof is split.
	Group *driver.Group
}

// Make returns the proof, which it has verified as a voter will. It uses the accelerator of the options
// if a GPU supports the circuit and the memory limit allows it. On the CPU, it chooses frugal mode if only
// that fits the memory limit. It dismisses the helpers if its part of a split does not fit. If the job itself
// rules a valid proof out, the error is an *InvalidWitness that contains no cell's value, and the
// accelerator is not blamed.
func (r *Order) Make(o Options) ([]byte, error) {
	o.Frugal = o.Frugal && r.Group != nil // without a group, only the memory limit decides
	heapLimit := debug.SetMemoryLimit(-1)
	restoreHeap := func() {
		if o.KeepMemory && o.MemoryLimit != 0 { // an attempt limits the heap, which must not slow other work down
			debug.SetMemoryLimit(heapLimit)
		}
	}
	defer restoreHeap()
	job := r.job(&o)
	job.Diagnose = func() error {
		restoreHeap()
		return r.diagnose(job, &o)
	}
	proof, err := job.Prove(ProverOptions(o))
	if errors.Is(err, driver.ErrUnprovable) {
		return nil, &InvalidWitness{Broken: true, Err: err}
	}
	if errors.Is(err, ErrCommitment) {
		return nil, &InvalidWitness{Err: err}
	}
	return proof, err
}

// Help takes part in the proof for which the other end of the stream runs Make.
func (r *Order) Help(stream io.ReadWriteCloser, o Options) error {
	return r.job(&o).Help(stream, ProverOptions(o))
}

// job describes the order to the driver.
func (r *Order) job(o *Options) *driver.Job {
	g := r.Group
	shape := &driver.Shape{
		Sys: r.Key.Sys, Statement: r.Statement, Workers: o.Device.Workers(), Keys: r.Key.Kind(), OtherBytes: r.OtherBytes, CountsValues: true,
	}
	if o.Handover != nil {
		shape.HandoverBytes, shape.FreesLate = int64(len(o.Handover.Bytes())), o.Handover.FreesLate()
	} else {
		shape.BorrowsTraces = g != nil && g.Expanded == nil && driver.CanBorrow(r.TracesInMemory)
	}
	job := &driver.Job{
		Key: r.Key.Key, Policy: driver.Tenant, Group: g, Shape: shape, MemoryLimit: o.MemoryLimit, SeatSize: shape.SeatSize,
		SeatBorrows: shape.BorrowsTraces, Custody: custodyOf(o.Handover),
		Admit: func(m driver.Mode) (driver.Tidy, error) { return r.admit(m, shape, o) },
	}
	job.Progress = o.Progress
	job.Witness = func(m driver.Mode) (*stark.Witness, error) {
		traces, err := r.traces(job, m, o)
		if err != nil {
			return nil, err
		}
		return driver.NewWitness(r.Key.Sys, r.Statement, traces, r.Seed), nil
	}
	return job
}

// admit makes room for an attempt.
func (r *Order) admit(m driver.Mode, shape *driver.Shape, o *Options) (driver.Tidy, error) {
	f := shape.Footprint(m)
	var file int64 // The heap must leave room for the files that are mapped.
	if cache := driver.KeyCache(r.Key.Key); cache != nil {
		file = definition.ValuesBytes(r.Key.Sys)
		if cache.Bytes() > shape.KeyBytes(m) {
			cache.Shrink()
		}
	}
	lean := m.Frugal || m.Split
	takesOver := lean && o.Handover != nil
	if !takesOver && (r.Spec.Attached || o.Handover != nil) {
		file += r.Traces.Size
	}
	if o.KeepMemory && !lean && admission.KeptPeak(f) <= o.MemoryLimit {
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
	return admission.ResetAndMinimize(f, o.MemoryLimit), nil
}
