package driver

import (
	"rpp-node/prover/matrix"
	"rpp-node/prover/stark"
)

// Traces is the owner of a job's traces. Traces are large, and the prover saves memory by overwriting them, but a
// second attempt or a diagnosis needs them again. The implementations differ in how they provide the traces again:
//   - GeneratedTraces generates them, and FileTraces and SharedFileTraces read them from a file.
//   - LentTraces never lets the prover overwrite them.
//   - HandoverTraces recovers them from the prover's extended rows.
//   - OwnedTraces and EarlyCommitment cannot provide them after an attempt on a CPU.
//
// Only the owner knows where the traces are, and which code frees them. No method is called concurrently with another.
type Traces interface {
	// Supply returns the traces for an attempt in a mode. If an earlier attempt has used them up, the error is ErrTracesConsumed.
	Supply(Mode) (AttemptTraces, error)
	// Reclaim takes the traces back from the participant that holds them, if they are the only copy. A job calls it
	// before it releases a SplitState, the data that this process holds of a proof that several processes share.
	// Only HandoverTraces has anything to take back.
	Reclaim()
	// Inspect lets check read the traces, and returns its error. It may also return ErrTracesConsumed.
	Inspect(check func([]matrix.Matrix) error) error
	// Memory says what the owner adds to the memory of a proof.
	Memory() TraceMemory
	// Release frees what the owner still has. The creator of the owner calls it after the job, and may call it again.
	Release()
}

// AttemptTraces has the traces of one attempt.
type AttemptTraces struct {
	Traces []matrix.Matrix
	// Consume says that the attempt may overwrite the traces, and must free them. Otherwise it only reads them, and
	// they must stay as they are until the attempt has ended and its SplitState, if any, is released.
	Consume bool

	// These are optional.
	witness       *stark.Witness    // a ready witness of the traces; otherwise the job makes one from Job.Statement
	prove         proveFunc         // replaces the usual prover (ProveUnchecked) in a proof without a group
	onStateLoaded func(traceHolder) // receives the participant of a split that now holds the traces, for Reclaim
}

// discard frees the traces of an attempt that does not begin.
func (a AttemptTraces) discard() {
	if a.Consume {
		PutTraces(a.Traces)
	}
}

// GeneratedTraces makes a new witness for each attempt, such as from the inputs of a built-in circuit.
type GeneratedTraces func(Mode) (*stark.Witness, error)

// Supply implements Traces.
func (g GeneratedTraces) Supply(m Mode) (AttemptTraces, error) {
	w, err := g(m)
	if err != nil {
		return AttemptTraces{}, err
	}
	return AttemptTraces{Traces: w.Traces, Consume: true, witness: w}, nil
}

// Inspect implements Traces.
func (g GeneratedTraces) Inspect(check func([]matrix.Matrix) error) error {
	w, err := g(Mode{})
	if err != nil {
		return err
	}
	defer PutTraces(w.Traces)
	return check(w.Traces)
}

// GeneratedTraces holds no memory between calls, so these methods have nothing to do.
func (GeneratedTraces) Reclaim()            {}
func (GeneratedTraces) Memory() TraceMemory { return TraceMemory{} }
func (GeneratedTraces) Release()            {}

// LentTraces are traces that the caller still owns. The prover only reads them.
type LentTraces []matrix.Matrix

// Supply implements Traces.
func (l LentTraces) Supply(Mode) (AttemptTraces, error) { return AttemptTraces{Traces: l}, nil }

// Inspect implements Traces.
func (l LentTraces) Inspect(check func([]matrix.Matrix) error) error { return check(l) }

// The caller counts and frees lent traces.
func (LentTraces) Reclaim()            {}
func (LentTraces) Memory() TraceMemory { return TraceMemory{InPlace: true} }
func (LentTraces) Release()            {}

// OwnedTraces holds the only copy of traces that the caller has given up. The first attempt on a CPU uses them up. They
// can be inspected only before the first attempt.
type OwnedTraces struct {
	traces   []matrix.Matrix // nil when an attempt has used them up
	supplied bool            // Supply or Release has been called
}

// NewOwnedTraces returns the owner of traces that the caller no longer uses.
func NewOwnedTraces(traces []matrix.Matrix) *OwnedTraces { return &OwnedTraces{traces: traces} }

// Supply implements Traces.
func (o *OwnedTraces) Supply(m Mode) (AttemptTraces, error) {
	if o.supplied && o.traces == nil {
		return AttemptTraces{}, ErrTracesConsumed
	}
	o.supplied = true
	supplied := AttemptTraces{Traces: o.traces, Consume: !m.GPU} // After a GPU's failure, the CPU needs the same traces.
	if supplied.Consume {
		o.traces = nil
	}
	return supplied, nil
}

// Inspect implements Traces.
func (o *OwnedTraces) Inspect(check func([]matrix.Matrix) error) error {
	if o.supplied {
		return ErrTracesConsumed
	}
	return check(o.traces)
}

// Release implements Traces.
func (o *OwnedTraces) Release() {
	PutTraces(o.traces)
	o.traces, o.supplied = nil, true
}

// Reclaim has nothing to do, because a split uses owned traces up like any other attempt.
func (*OwnedTraces) Reclaim()            {}
func (*OwnedTraces) Memory() TraceMemory { return TraceMemory{} }
