package engine

import (
	"rpp-node/prover/definition"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// FileTraces supplies a Job with traces that are stored in a file. The prover saves memory by overwriting its traces,
// but a second attempt or a diagnosis needs the originals, so each of them reads its own copy from the file. Errors in
// reading are of type *TracesError.
type FileTraces struct {
	Source     definition.TraceFile
	Sys        *system.System
	LogHeights []int
	Each       func(n int, body func(from, to int)) // a parallel loop over [0, n), for the copying
	Mapped     bool                                 // Source is in memory outside the Go heap, so Memory counts it
	// Bytes has the contents of Source if these are in memory. An attempt on a GPU then reads them without a copy.
	Bytes []byte
}

// Supply implements Traces. If the attempt stores the whole low-degree extension (LDE), the buffers get spare capacity,
// so that the prover can extend the traces in place.
func (f FileTraces) Supply(m Mode) (AttemptTraces, error) {
	return f.supply(m, m.GPU && !m.Split)
}

// supply lends the attempt the file's own bytes if it may borrow them, and otherwise gives it a copy.
func (f FileTraces) supply(m Mode, mayBorrow bool) (AttemptTraces, error) {
	if mayBorrow && CanBorrow(f.Bytes) {
		if traces, valid := borrowTraces(f.Bytes, f.Sys, f.LogHeights, f.Each); valid {
			return AttemptTraces{Traces: traces}, nil
		}
	}
	traces, err := f.read(!m.HoldsPartialLDE()) // For an invalid file, this produces the precise error.
	return AttemptTraces{Traces: traces, Consume: true}, err
}

// read returns a new copy of the traces. reserveExtension asks for buffers with capacity for the LDE.
func (f FileTraces) read(reserveExtension bool) ([]matrix.Matrix, error) {
	f.Source.NoSpareCapacity = !reserveExtension
	traces, err := f.Source.Read(f.Sys, f.LogHeights, f.Each)
	if err != nil {
		return nil, &TracesError{Err: err}
	}
	return traces, nil
}

// Inspect implements Traces.
func (f FileTraces) Inspect(check func([]matrix.Matrix) error) error {
	traces, err := f.read(false /* reserveExtension */)
	if err != nil {
		return err
	}
	defer PutTraces(traces)
	return check(traces)
}

// Memory implements Traces.
func (f FileTraces) Memory() (m TraceMemory) {
	if f.Mapped {
		m.MappedBytes = f.Source.Size
	}
	return m
}

// The caller owns the source, so Reclaim and Release have nothing to do.
func (FileTraces) Reclaim() {}
func (FileTraces) Release() {}

// SharedFileTraces also saves the copy when the proof is split among several processes. The matrices then point into the
// file's bytes, and the prover only reads them.
//
// The bytes must not change until the SplitState, which is this process's data of the split proof, is released.
type SharedFileTraces struct{ FileTraces }

// SharedWith returns traces that a split proof reads directly from f.Bytes. It returns f itself if there is no group,
// if its state's hook OnTraces might change the traces, or if the bytes are empty or misaligned.
func (f FileTraces) SharedWith(g *Group) Traces {
	if g == nil || SplitStateIn(g.State).OnTraces != nil || !CanBorrow(f.Bytes) {
		return f
	}
	return SharedFileTraces{f}
}

// Supply implements Traces.
func (f SharedFileTraces) Supply(m Mode) (AttemptTraces, error) { return f.supply(m, m.GPU || m.Split) }

// Memory implements Traces.
func (f SharedFileTraces) Memory() TraceMemory {
	m := f.FileTraces.Memory()
	m.InPlace = true
	return m
}
