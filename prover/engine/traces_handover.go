package engine

import (
	"fmt"
	"io"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine/handover"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// HandoverTraces supplies a job's traces when the witness, which contains the file of traces, is already in memory.
//
// Each attempt (run of the prover) needs the traces as matrices that it may overwrite. Copying them from the witness
// keeps them in memory twice. That is acceptable for an ordinary attempt, but not for one that is meant to save memory:
// a split attempt, which shares the proof with other processes, or a frugal attempt, which recomputes extended rows
// instead of storing them. Such an attempt takes the witness over, which frees the witness's tables as they are copied.
//
// The attempt then has the only copy of the traces, but a retry needs them again. A witnessOwner therefore tracks where
// they are, and can recompute them from the attempt's extended rows. Supply does one of three things:
//
//	witness     attempt          Supply
//	intact      ordinary         leaves the witness intact (FileTraces.Supply)
//	intact      split or frugal  moves the traces out of the witness (takeOver)
//	taken over  any              gets them back from the witnessOwner (recoverTraces)
//
// Releasing the witness frees the traces, wherever they are.
type HandoverTraces struct {
	FileTraces // Its Bytes lie within Witness.
	Witness    *handover.Witness
	Digest     [32]byte // the expected digest of the whole witness
}

// owner returns the witnessOwner of the traces, or nil until an attempt has taken the witness over.
func (h HandoverTraces) owner() *witnessOwner {
	owner, _ := h.Witness.Holder().(*witnessOwner)
	return owner
}

// Supply implements Traces.
func (h HandoverTraces) Supply(m Mode) (AttemptTraces, error) {
	var traces []matrix.Matrix
	var err error
	owner := h.owner()
	switch {
	case owner != nil: // An earlier attempt has taken the witness over.
		traces, err = h.recoverTraces(owner)
	case m.HoldsPartialLDE(): // This attempt is split or frugal.
		owner = new(witnessOwner)
		traces, err = h.takeOver(owner)
	default:
		return h.FileTraces.Supply(m)
	}
	return AttemptTraces{Traces: traces, Consume: true, prove: owner.prove, onStateLoaded: owner.setHolder}, err
}

// takeOver moves the traces out of the witness, and records owner as the witness's holder.
func (h HandoverTraces) takeOver(owner *witnessOwner) (traces []matrix.Matrix, err error) {
	_, tableBytes, err := definition.SplitTraces(h.Bytes, h.Sys, h.LogHeights)
	if err != nil {
		return nil, &TracesError{Err: err}
	}
	var tables []handover.Table
	for i, place := range tableBytes {
		tables = append(tables, handover.Table{Bytes: place, Rows: 1 << h.LogHeights[i], Columns: h.Sys.Circuit.Tables[i].Width})
	}
	// The file is parsed as usual, but through a reader that frees the tables' bytes as they are copied.
	err = h.Witness.Take(owner, h.Bytes, tables, func(data io.ReaderAt) (err error) {
		file := h.FileTraces
		file.Source = definition.TraceFile{Data: data, Size: h.Source.Size}
		traces, err = file.read(false)
		return err
	})
	return traces, err
}

// recoverTraces takes the traces from their owner, which recomputes them from an earlier attempt's extended rows if
// necessary. The caller then owns them.
//
// A fault that made that attempt fail may also have corrupted the rows. recoverTraces therefore checks the digest, so
// that the witness is not blamed for the fault.
func (h HandoverTraces) recoverTraces(owner *witnessOwner) ([]matrix.Matrix, error) {
	owner.reclaim()
	traces := owner.traces
	owner.traces = nil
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
	if owner := h.owner(); owner != nil {
		owner.reclaim()
	}
}

// Inspect implements Traces.
func (h HandoverTraces) Inspect(check func([]matrix.Matrix) error) error {
	owner := h.owner()
	if owner == nil {
		return h.FileTraces.Inspect(check)
	}
	traces, err := h.recoverTraces(owner)
	if err != nil {
		return err
	}
	owner.traces = traces // check only borrows the traces, so they stay with their owner.
	return check(traces)
}

// Memory implements Traces.
func (h HandoverTraces) Memory() TraceMemory {
	return TraceMemory{HeldBytes: int64(len(h.Witness.Bytes())), FreesLate: h.Witness.FreesLate(), MappedBytes: h.Source.Size}
}
