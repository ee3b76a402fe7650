package proving

import (
	"errors"
	"io"
	"runtime/debug"

	"rpp-node/prover/definition"
	"rpp-node/prover/driver"
	"rpp-node/prover/internal/admission"
	"rpp-node/prover/mask"
	"rpp-node/prover/matrix"
	"rpp-node/prover/spec"
	"rpp-node/prover/stark"
	"rpp-node/prover/verifier"
)

// Order is a job of a cluster that asks for a proof of a user's own circuit. The caller has
// checked the statement and the traces against the spec.
type Order struct {
	Key       *Custom
	Spec      *spec.Spec
	Statement *verifier.Statement
	Traces    definition.TraceFile
	// TracesInMemory, if set, holds the same file. A participant of a split then needs no copy of the traces,
	// but the file must stay as it is until the seat is released.
	TracesInMemory []byte
	Seed           *[mask.SeedBytes]byte // of the masks, if the circuit hides
	// OtherBytes is the memory that the process needs for the job beside CustomFootprint.
	OtherBytes int64
}

// Make returns the proof, which it has verified as a voter will. It uses the accelerator of the options
// if a GPU supports the circuit and the memory limit allows it. On the CPU, it chooses frugal mode if only
// that fits the memory limit. It dismisses the helpers if its part of a split does not fit. If the job itself
// rules a valid proof out, the error is an *InvalidWitness that contains no cell's value, and the
// accelerator is not blamed.
func (r *Order) Make(o Options) ([]byte, error) {
	group, release := o.group(r.Spec.Fingerprint, r.Spec.ChainID)
	defer release()
	o.Frugal = o.Frugal && group != nil // without a group, only the memory limit decides
	heapLimit := debug.SetMemoryLimit(-1)
	restoreHeap := func() {
		if o.KeepMemory && o.MemoryLimit != 0 { // an attempt limits the heap, which must not slow other work down
			debug.SetMemoryLimit(heapLimit)
		}
	}
	defer restoreHeap()
	job := r.job(group, &o)
	job.Diagnose = func() error {
		restoreHeap()
		traces, err := r.read(&o, false)
		if err != nil {
			return err
		}
		if err := r.Key.Diagnose(r.Statement, traces, nil); err != nil {
			return &InvalidWitness{Broken: true, Err: err}
		}
		return nil
	}
	proof, err := job.Prove(o.prover())
	if errors.Is(err, driver.ErrUnprovable) {
		return nil, &InvalidWitness{Broken: true, Err: err}
	}
	return proof, err
}

// Help is Seat.Help for an order. The other end of the stream runs Make.
func (r *Order) Help(s *Seat, stream io.ReadWriteCloser, o Options) error {
	return r.job(s.group(r.Spec.Fingerprint, r.Spec.ChainID, &o), &o).Help(stream, o.prover())
}

// job describes the order to the driver.
func (r *Order) job(g *driver.Group, o *Options) *driver.Job {
	shape := &driver.Shape{Sys: r.Key.Sys, Statement: r.Statement, Workers: o.Device.Workers(), OtherBytes: r.OtherBytes}
	shape.BorrowsTraces = g != nil && g.Expanded == nil && driver.CanBorrow(r.TracesInMemory)
	return &driver.Job{
		SeatBorrows: shape.BorrowsTraces,
		Key:         r.Key.Key, Policy: driver.Tenant, Group: g, Shape: shape, MemoryLimit: o.MemoryLimit, SeatSize: shape.SeatSize,
		Admit: func(m driver.Mode) (driver.Tidy, error) { return r.admit(m, shape.Footprint(m), o) },
		Witness: func(m driver.Mode) (*stark.Witness, error) {
			read := func() ([]matrix.Matrix, error) { return r.read(o, !m.Split && !m.Frugal) }
			if m.Split && shape.BorrowsTraces {
				read = func() ([]matrix.Matrix, error) { return r.borrow(o) }
			}
			traces, err := read()
			if err != nil {
				return nil, err
			}
			return driver.NewWitness(r.Key.Sys, r.Statement, traces, r.Seed), nil
		},
	}
}

// admit makes room for an attempt with the given footprint.
func (r *Order) admit(m driver.Mode, f stark.Footprint, o *Options) (driver.Tidy, error) {
	var file int64
	if r.Spec.Attached { // the traces file is a mapping, so the heap must leave room for it
		file = r.Traces.Size
	}
	if o.KeepMemory && !m.Frugal && !m.Split && KeptPeak(f) <= o.MemoryLimit {
		return admission.Predicted(f, file, o.MemoryLimit), nil
	}
	for stage := range f.Mapped {
		f.Mapped[stage] += file
	}
	return o.admit(f)
}

// read returns a new copy of the traces, with or without room for their whole extension.
func (r *Order) read(o *Options, room bool) ([]matrix.Matrix, error) {
	file := r.Traces
	file.NoRoom = !room
	traces, err := file.Read(r.Key.Sys, r.Statement.LogHeights, o.Device.For)
	if err != nil {
		return nil, &InvalidWitness{Err: err}
	}
	return traces, nil
}

// borrow returns the traces where they lie.
func (r *Order) borrow(o *Options) ([]matrix.Matrix, error) {
	if traces, valid := driver.Borrow(r.TracesInMemory, r.Key.Sys, r.Statement.LogHeights, o.Device.For); valid {
		return traces, nil
	}
	return r.read(o, false) // for its error
}
