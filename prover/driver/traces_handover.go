package driver

import (
	"fmt"
	"io"

	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/handover"
	"rpp-node/prover/matrix"
)

// Handover is a File within a witness that a split or frugal attempt takes over. From then on, the traces exist only once,
// and all later attempts and jobs recover them from the participant that has them. Releasing the witness frees them.
type Handover struct {
	File
	Bytes   []byte // of the file
	Witness *handover.Witness
	Digest  [32]byte // of the witness
}

// owner returns nil until an attempt has taken the witness over.
func (h Handover) owner() *witnessOwner {
	c, _ := h.Witness.Holder().(*witnessOwner)
	return c
}

// Supply implements Traces.
func (h Handover) Supply(m Mode) (Loan, error) {
	var traces []matrix.Matrix
	var err error
	c := h.owner()
	switch {
	case c != nil:
		traces, err = h.recover(c)
	case m.Lean():
		c = new(witnessOwner)
		traces, err = h.takeOver(c)
	default:
		return h.File.Supply(m)
	}
	return Loan{Traces: traces, Consume: true, prove: c.prove, onStateLoaded: c.keep}, err
}

// takeOver moves the traces out of the witness.
func (h Handover) takeOver(c *witnessOwner) (traces []matrix.Matrix, err error) {
	_, places, err := definition.SplitTraces(h.Bytes, h.Sys, h.LogHeights)
	if err != nil {
		return nil, &TracesError{Err: err}
	}
	var tables []handover.Table
	for i, place := range places {
		tables = append(tables, handover.Table{Bytes: place, Rows: 1 << h.LogHeights[i], Columns: h.Sys.Circuit.Tables[i].Width})
	}
	err = h.Witness.Take(c, h.Bytes, tables, func(data io.ReaderAt) (err error) {
		file := h.File
		file.Source = definition.TraceFile{Data: data, Size: h.Source.Size}
		traces, err = file.read(false)
		return err
	})
	return traces, err
}

// recover takes the traces out of their custody. It checks their digest, because the fault that has spoiled an
// attempt may also have changed the rows from which they are recovered, and the witness must not be blamed for that.
func (h Handover) recover(c *witnessOwner) ([]matrix.Matrix, error) {
	c.recall()
	traces := c.traces
	c.traces = nil
	var tables [][]byte
	for _, t := range traces {
		tables = append(tables, field.Bytes(t.Values))
	}
	if traces == nil || h.Witness.Digest(tables) != h.Digest {
		PutTraces(traces)
		return nil, fmt.Errorf("%w: the traces in memory no longer have the digest of the witness", ErrFault)
	}
	return traces, nil
}

// Reclaim implements Traces.
func (h Handover) Reclaim() {
	if c := h.owner(); c != nil {
		c.recall()
	}
}

// Inspect implements Traces.
func (h Handover) Inspect(check func([]matrix.Matrix) error) error {
	c := h.owner()
	if c == nil {
		return h.File.Inspect(check)
	}
	traces, err := h.recover(c)
	if err != nil {
		return err
	}
	c.traces = traces
	return check(traces)
}

// Memory implements Traces.
func (h Handover) Memory() TraceMemory {
	return TraceMemory{HeldBytes: int64(len(h.Witness.Bytes())), FreesLate: h.Witness.FreesLate(), MappedBytes: h.Source.Size}
}
