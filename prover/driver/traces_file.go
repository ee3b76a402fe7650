package driver

import (
	"rpp-node/prover/definition"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// FileTraces reads a new copy of the traces for each attempt. Its errors are of type *TracesError.
type FileTraces struct {
	Source     definition.TraceFile
	Sys        *system.System
	LogHeights []int
	Each       func(n int, body func(from, to int)) // runs the copying in parallel
	Mapped     bool                                 // the source lies in memory outside the Go heap
}

// Supply implements Traces.
func (f FileTraces) Supply(m Mode) (AttemptTraces, error) {
	traces, err := f.read(!m.HoldsPartialLDE())
	return AttemptTraces{Traces: traces, Consume: true}, err
}

// read returns a new copy of the traces, in buffers with capacity for their whole LDE if reserveExtension is set.
func (f FileTraces) read(reserveExtension bool) ([]matrix.Matrix, error) {
	f.Source.NoRoom = !reserveExtension
	traces, err := f.Source.Read(f.Sys, f.LogHeights, f.Each)
	if err != nil {
		return nil, &TracesError{Err: err}
	}
	return traces, nil
}

// Inspect implements Traces.
func (f FileTraces) Inspect(check func([]matrix.Matrix) error) error {
	traces, err := f.read(false)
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

// SharedFileTraces is a FileTraces whose bytes lie in memory, where a participant of a split reads them without a copy.
// The bytes must not change until the SplitState is released.
type SharedFileTraces struct {
	FileTraces
	bytes []byte
}

// SharedWith returns a SharedFileTraces for the bytes of the file, or the file itself if the group cannot read them in place.
func (f FileTraces) SharedWith(bytes []byte, g *Group) Traces {
	if g == nil || g.OnTraces != nil || !CanBorrow(bytes) { // OnTraces may change the traces.
		return f
	}
	return SharedFileTraces{f, bytes}
}

// Supply implements Traces.
func (f SharedFileTraces) Supply(m Mode) (AttemptTraces, error) {
	if !m.Split {
		return f.FileTraces.Supply(m)
	}
	traces, valid := borrowTraces(f.bytes, f.Sys, f.LogHeights, f.Each)
	if !valid {
		return f.FileTraces.Supply(m) // Reading the file produces the precise error.
	}
	return AttemptTraces{Traces: traces}, nil
}

// Memory implements Traces.
func (f SharedFileTraces) Memory() TraceMemory {
	m := f.FileTraces.Memory()
	m.InPlace = true
	return m
}
