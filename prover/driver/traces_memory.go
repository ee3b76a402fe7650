//width:any

package driver

import "errors"

// The width:any directive above says that this file does not depend on the width of a field element, so the generator
// of prover/goldilocks (the prover for a 64-bit field) does not copy it.

// TraceMemory is what the owner of the traces adds to the memory of a proof. The zero value stands for traces of which the
// proof has the only copy.
type TraceMemory struct {
	// InPlace says that a participant of a split reads the traces from memory that Dimensions.OtherBytes includes.
	InPlace bool
	// HeldBytes is the size of a witness that the proof may take over (see HandoverTraces), which means that it moves the
	// traces out and frees their bytes. A proof does so if it is split among processes, or is frugal (recomputes rows to
	// save memory). Any other proof needs HeldBytes beside its own memory. Dimensions.OtherBytes does not include it.
	HeldBytes int64
	// FreesLate says that such a witness is freed only when all of it has been copied.
	FreesLate bool
	// MappedBytes is the size of a file that is mapped outside the Go heap, unless a proof takes it over.
	MappedBytes int64
}

// TakenOver reports whether an attempt in a mode takes the witness over.
func (t TraceMemory) TakenOver(m Mode) bool { return t.HeldBytes > 0 && m.HoldsPartialLDE() }

// ErrTracesConsumed says that an attempt has used up the only copy of the traces.
var ErrTracesConsumed = errors.New("proving: an earlier attempt has used the traces up")

// TracesError says that a file of traces is malformed, or does not fit its circuit and its statement.
type TracesError struct{ Err error }

func (e *TracesError) Error() string { return e.Err.Error() }

// Unwrap gives the cause.
func (e *TracesError) Unwrap() error { return e.Err }
