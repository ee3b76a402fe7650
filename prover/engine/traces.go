package engine

import (
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/matrix"
)

// Traces is the owner of a job's traces: it knows where they are, and which code frees them.
//
// Traces are large, so the prover saves memory by overwriting them. But if an attempt (one run of the prover) fails,
// the Job may need them again, to check the witness or to prove once more. The Job therefore asks the owner each time
// that it needs the traces. The owners differ in how they can still answer after an attempt:
//
//	GeneratedTraces                generates the traces again
//	FileTraces, SharedFileTraces   reads them from a file again
//	LentTraces                     never lets the prover overwrite them
//	HandoverTraces                 recovers them from the prover's low-degree extension, if that is the only copy
//	OwnedTraces, EarlyCommitment   returns ErrTracesConsumed once an attempt has used them up
//
// No method is called concurrently with another.
type Traces interface {
	// Supply returns the traces for an attempt in the given mode, or ErrTracesConsumed if they are used up.
	Supply(Mode) (AttemptTraces, error)
	// Reclaim rescues the traces before the prover's buffers are freed. In a split proof, which several processes share,
	// those buffers (the SplitState) outlive the attempt, and may hold the only copy. Only HandoverTraces has anything
	// to rescue.
	Reclaim()
	// Inspect lets check read the traces, and returns its error. It may also return ErrTracesConsumed.
	Inspect(check func([]matrix.Matrix) error) error
	// Memory returns what the owner adds to the predicted memory of a proof.
	Memory() TraceMemory
	// Release frees what the owner still has. The creator of the owner calls it after the job, and may call it again.
	Release()
}

// AttemptTraces is the result of Supply: the traces of one attempt, and what the attempt may do with them.
type AttemptTraces struct {
	Traces []matrix.Matrix
	// Consume says that the attempt may overwrite the traces, and must free them. Otherwise it only reads them, and
	// they must stay as they are until the attempt has ended and its SplitState, if any, is released.
	Consume bool

	// An owner may set these fields to take part in the attempt.
	witness       *stark.Witness          // a ready witness of the traces; if nil, the job makes one from Job.Statement
	prove         proveFunc               // replaces the usual prover (ProveUnchecked) in a proof that is not split
	onStateLoaded func(shard.TraceHolder) // in a split proof, learns where the traces now are, for Reclaim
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

// OwnedTraces holds the only copy of traces that the caller has given up. An attempt on a CPU uses them up, whereas an
// attempt on a GPU only reads them:
//
//	after                      Supply              Inspect
//	no attempt                 succeeds            calls check
//	only attempts on a GPU     succeeds            ErrTracesConsumed
//	a CPU attempt or Release   ErrTracesConsumed   ErrTracesConsumed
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
