//width:any

package driver

import "errors"

// The width:any directive above says that this file does not depend on the width of a field element, so the generator
// of prover/goldilocks (the prover for a 64-bit field) does not copy it.

// TraceMemory describes the memory in which a proof's traces arrive, so that the prediction of the proof's memory
// (Dimensions) can count it. Each source of traces returns one from Traces.Memory. The zero value means that the proof
// has the only copy of the traces, so there is nothing more to count.
//
// Traces may arrive inside a witness that is already in memory (HandoverTraces). Some attempts at the proof take that
// witness over: they copy the traces out, and free its bytes. Other attempts need the witness beside their own memory.
type TraceMemory struct {
	// InPlace says that a participant of a split proof reads the traces where they are. Dimensions.OtherBytes already
	// counts that memory.
	InPlace bool
	// HeldBytes is the size of the witness that an attempt may take over, or 0. Dimensions.OtherBytes does not count it.
	HeldBytes int64
	// FreesLate says that a witness that is taken over is freed only when all of it has been copied.
	FreesLate bool
	// MappedBytes is the size of the file of traces, if it lies outside the Go heap. The heap must leave that much
	// memory free, unless the attempt takes the witness over.
	MappedBytes int64
}

// TakenOver reports whether an attempt in mode m takes the witness over. It does if there is such a witness, and the
// attempt is split among processes or is frugal (recomputes rows to save memory).
func (t TraceMemory) TakenOver(m Mode) bool { return t.HeldBytes > 0 && m.HoldsPartialLDE() }

// ErrTracesConsumed says that an attempt has used up the only copy of the traces.
var ErrTracesConsumed = errors.New("proving: an earlier attempt has used the traces up")

// TracesError says that a file of traces is malformed, or does not fit its circuit and its statement.
type TracesError struct{ Err error }

func (e *TracesError) Error() string { return e.Err.Error() }

// Unwrap gives the cause.
func (e *TracesError) Unwrap() error { return e.Err }
