package driver

import (
	"fmt"
	"io"

	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/handover"
	"rpp-node/prover/matrix"
)

// HandoverTraces is a FileTraces whose file lies within a witness in memory. An attempt that is neither split nor
// frugal (see Mode) copies the traces from the file. A split or frugal attempt is meant to save memory, so it takes the
// witness over: it moves the traces out, and the witness frees their bytes.
//
// From then on, the traces exist only once, and a witnessOwner tracks them. All later attempts and jobs recover them
// from the participant that holds them. Releasing the witness frees them.
type HandoverTraces struct {
	FileTraces
	Bytes   []byte // of the file
	Witness *handover.Witness
	Digest  [32]byte // of the witness
}

// owner returns nil until an attempt has taken the witness over.
func (h HandoverTraces) owner() *witnessOwner {
	c, _ := h.Witness.Holder().(*witnessOwner)
	return c
}

// Supply implements Traces.
func (h HandoverTraces) Supply(m Mode) (AttemptTraces, error) {
	var traces []matrix.Matrix
	var err error
	c := h.owner()
	switch {
	case c != nil:
		traces, err = h.recoverTraces(c)
	case m.HoldsPartialLDE():
		c = new(witnessOwner)
		traces, err = h.takeOver(c)
	default:
		return h.FileTraces.Supply(m)
	}
	return AttemptTraces{Traces: traces, Consume: true, prove: c.prove, onStateLoaded: c.setHolder}, err
}

// takeOver moves the traces out of the witness.
func (h HandoverTraces) takeOver(c *witnessOwner) (traces []matrix.Matrix, err error) {
	_, tableBytes, err := definition.SplitTraces(h.Bytes, h.Sys, h.LogHeights)
	if err != nil {
		return nil, &TracesError{Err: err}
	}
	var tables []handover.Table
	for i, place := range tableBytes {
		tables = append(tables, handover.Table{Bytes: place, Rows: 1 << h.LogHeights[i], Columns: h.Sys.Circuit.Tables[i].Width})
	}
	err = h.Witness.Take(c, h.Bytes, tables, func(data io.ReaderAt) (err error) {
		file := h.FileTraces
		file.Source = definition.TraceFile{Data: data, Size: h.Source.Size}
		traces, err = file.read(false)
		return err
	})
	return traces, err
}

// recoverTraces takes the traces back from their owner c. It checks their digest, because a fault that made an attempt fail may also
// have corrupted the rows from which they are recovered, and the witness must not be blamed for that.
func (h HandoverTraces) recoverTraces(c *witnessOwner) ([]matrix.Matrix, error) {
	c.reclaim()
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
func (h HandoverTraces) Reclaim() {
	if c := h.owner(); c != nil {
		c.reclaim()
	}
}

// Inspect implements Traces.
func (h HandoverTraces) Inspect(check func([]matrix.Matrix) error) error {
	c := h.owner()
	if c == nil {
		return h.FileTraces.Inspect(check)
	}
	traces, err := h.recoverTraces(c)
	if err != nil {
		return err
	}
	c.traces = traces
	return check(traces)
}

// Memory implements Traces.
func (h HandoverTraces) Memory() TraceMemory {
	return TraceMemory{HeldBytes: int64(len(h.Witness.Bytes())), FreesLate: h.Witness.FreesLate(), MappedBytes: h.Source.Size}
}
