//width:any

package engine

import "errors"

// The width:any directive above says that this file does not depend on the width of a field element, so the generator
// of prover/goldilocks (the prover for a 64-bit field) does not copy it.

// TraceMemory describes the memory in which a proof's traces arrive. The peak memory of an attempt at a proof is
// predicted before the attempt starts (Dimensions), and it depends on whether the prover's traces are the only copy.
// Each source of traces answers that question in Traces.Memory. The zero value means that there is no other copy.
//
// The main case of a second copy is a witness, an encoded file of traces, that is already in memory (HandoverTraces).
// An attempt can take the witness over, which means that it frees the witness's bytes as it copies the traces out. For
// a witness of 4 GiB (HeldBytes), the prediction is:
//
//	TakenOver  FreesLate  predicted peak
//	no         either     the attempt's own peak plus 4 GiB, because the witness stays
//	yes        no         about the attempt's own peak
//	yes        yes        the same, but more than 8 GiB, because both copies exist at the end of the copying
type TraceMemory struct {
	// InPlace says that a participant of a split proof reads the traces where they are, and needs no copy of its own.
	// Dimensions.OtherBytes already counts that memory.
	InPlace bool
	// HeldBytes is the size of the witness that an attempt may take over, or 0. Dimensions.OtherBytes does not count it.
	HeldBytes int64
	// FreesLate says that a witness that is taken over is freed only when all of it has been copied.
	FreesLate bool
	// MappedBytes is the size of the file of traces, if it lies outside the Go heap. The garbage collector does not see
	// such a file, so the heap must leave that much memory free, unless the attempt takes the witness over.
	MappedBytes int64
}

// TakenOver reports whether an attempt in mode m takes the witness over. It does if there is such a witness, and the
// attempt is split among processes or is frugal (recomputes rows to save memory).
func (t TraceMemory) TakenOver(m Mode) bool { return t.HeldBytes > 0 && m.HoldsPartialLDE() }

// ErrTracesConsumed says that the traces cannot be supplied again, because an earlier attempt has used up the only copy.
var ErrTracesConsumed = errors.New("engine: an earlier attempt has used the traces up")

// TracesError says that a file of traces is malformed, or does not fit its circuit and its statement.
type TracesError struct{ Err error }

func (e *TracesError) Error() string { return e.Err.Error() }

// Unwrap gives the cause.
func (e *TracesError) Unwrap() error { return e.Err }
