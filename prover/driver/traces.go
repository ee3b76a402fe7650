package driver

import (
	"rpp-node/prover/matrix"
	"rpp-node/prover/stark"
)

// Traces is the owner of a job's traces. It alone knows where they are, and who frees them. The kinds of owner are Generated,
// Lent, Given, File, SharedFile, Early and Handover. No method is called concurrently with another.
type Traces interface {
	// Supply returns the traces for an attempt in a mode. If an earlier attempt has used them up, the error is ErrUsedUp.
	Supply(Mode) (Loan, error)
	// Reclaim takes the traces back from the seat that has them, if they are the only copy. A job calls it before it empties a seat.
	Reclaim()
	// Inspect lets check read the traces, and returns its error. It may also return ErrUsedUp.
	Inspect(check func([]matrix.Matrix) error) error
	// Memory says what the owner adds to the memory of a proof.
	Memory() TraceMemory
	// Release frees what the owner still has. The creator of the owner calls it after the job, and may call it again.
	Release()
}

// Loan has the traces of one attempt.
type Loan struct {
	Traces []matrix.Matrix
	// Consume says that the attempt may overwrite the traces, and must free them. Otherwise it only reads them, and
	// they must stay as they are until the attempt has ended and its seat is released.
	Consume bool

	witness       *stark.Witness    // if it is set, it has the traces and replaces Job.Statement
	prove         proveFunc         // if it is set, it replaces ProveUnchecked in a proof without a group
	onStateLoaded func(traceHolder) // if it is set, it gets the participant of the seat that has taken the traces
}

// cancel frees the traces of an attempt that does not begin.
func (l Loan) cancel() {
	if l.Consume {
		PutTraces(l.Traces)
	}
}

// Generated makes a new witness for each attempt, such as from the inputs of a built-in family.
type Generated func(Mode) (*stark.Witness, error)

// Supply implements Traces.
func (g Generated) Supply(m Mode) (Loan, error) {
	w, err := g(m)
	if err != nil {
		return Loan{}, err
	}
	return Loan{Traces: w.Traces, Consume: true, witness: w}, nil
}

// Inspect implements Traces.
func (g Generated) Inspect(check func([]matrix.Matrix) error) error {
	w, err := g(Mode{})
	if err != nil {
		return err
	}
	defer PutTraces(w.Traces)
	return check(w.Traces)
}

// Generated has nothing between its calls.
func (Generated) Reclaim()            {}
func (Generated) Memory() TraceMemory { return TraceMemory{} }
func (Generated) Release()            {}

// Lent traces stay their caller's, and are only read.
type Lent []matrix.Matrix

// Supply implements Traces.
func (l Lent) Supply(Mode) (Loan, error) { return Loan{Traces: l}, nil }

// Inspect implements Traces.
func (l Lent) Inspect(check func([]matrix.Matrix) error) error { return check(l) }

// The caller counts and frees lent traces.
func (Lent) Reclaim()            {}
func (Lent) Memory() TraceMemory { return TraceMemory{InPlace: true} }
func (Lent) Release()            {}

// Given traces have been given away, and there is no other copy. The first attempt on a CPU uses them up. They can be
// inspected only before the first attempt.
type Given struct {
	traces   []matrix.Matrix // nil when an attempt has used them up
	supplied bool
}

// Give returns the owner of traces that the caller no longer uses.
func Give(traces []matrix.Matrix) *Given { return &Given{traces: traces} }

// Supply implements Traces.
func (g *Given) Supply(m Mode) (Loan, error) {
	if g.supplied && g.traces == nil {
		return Loan{}, ErrUsedUp
	}
	g.supplied = true
	loan := Loan{Traces: g.traces, Consume: !m.GPU} // After a GPU's failure, the CPU needs the same traces.
	if loan.Consume {
		g.traces = nil
	}
	return loan, nil
}

// Inspect implements Traces.
func (g *Given) Inspect(check func([]matrix.Matrix) error) error {
	if g.supplied {
		return ErrUsedUp
	}
	return check(g.traces)
}

// Release implements Traces.
func (g *Given) Release() {
	PutTraces(g.traces)
	g.traces, g.supplied = nil, true
}

// A seat that has given traces uses them up like any other attempt.
func (*Given) Reclaim()            {}
func (*Given) Memory() TraceMemory { return TraceMemory{} }
