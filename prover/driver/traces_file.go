package driver

import (
	"rpp-node/prover/definition"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// File reads a new copy of the traces for each attempt. Its errors are of type *TracesError.
type File struct {
	Source     definition.TraceFile
	Sys        *system.System
	LogHeights []int
	Each       func(n int, body func(from, to int)) // runs the copying in parallel
	Mapped     bool                                 // the source lies in memory outside the Go heap
}

// Supply implements Traces.
func (f File) Supply(m Mode) (Loan, error) {
	traces, err := f.read(!m.Lean())
	return Loan{Traces: traces, Consume: true}, err
}

// read returns a new copy of the traces, with or without room for their whole extension.
func (f File) read(reserveExtension bool) ([]matrix.Matrix, error) {
	f.Source.NoRoom = !reserveExtension
	traces, err := f.Source.Read(f.Sys, f.LogHeights, f.Each)
	if err != nil {
		return nil, &TracesError{Err: err}
	}
	return traces, nil
}

// Inspect implements Traces.
func (f File) Inspect(check func([]matrix.Matrix) error) error {
	traces, err := f.read(false)
	if err != nil {
		return err
	}
	defer PutTraces(traces)
	return check(traces)
}

// Memory implements Traces.
func (f File) Memory() (m TraceMemory) {
	if f.Mapped {
		m.MappedBytes = f.Source.Size
	}
	return m
}

// The source stays its caller's.
func (File) Reclaim() {}
func (File) Release() {}

// SharedFile is a File whose bytes lie in memory, where a participant of a split reads them without a copy. They must
// stay as they are until the seat is released.
type SharedFile struct {
	File
	bytes []byte
}

// Sharing returns a SharedFile for the bytes of the file, or the file itself if the group cannot read them in place.
func (f File) Sharing(bytes []byte, g *Group) Traces {
	if g == nil || g.Expanded != nil || !CanBorrow(bytes) { // Expanded may change the traces.
		return f
	}
	return SharedFile{f, bytes}
}

// Supply implements Traces.
func (f SharedFile) Supply(m Mode) (Loan, error) {
	if !m.Split {
		return f.File.Supply(m)
	}
	traces, valid := borrow(f.bytes, f.Sys, f.LogHeights, f.Each)
	if !valid {
		return f.File.Supply(m) // for its error
	}
	return Loan{Traces: traces}, nil
}

// Memory implements Traces.
func (f SharedFile) Memory() TraceMemory {
	m := f.File.Memory()
	m.InPlace = true
	return m
}
