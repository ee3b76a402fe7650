package tables

import (
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/path"
	"rpp-node/prover/circuit/gadget/xmss"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// Render writes the tables and the public values. What the rows of beat ask of the shared
// tables is answered by these, true or not: a false claim has no answer there.
func (s *Assignment) Render(t gadget.Tracer) ([]matrix.Matrix, [][]field.Elem, error) {
	heights := s.Size.LogHeights()
	p := &gadget.Permutations{Tracer: t}
	var bytes gadget.Bytes
	var updates path.UpdateRecorder
	signatures := xmss.Recorder{P2: p, Bytes: &bytes, Paths: &updates.Paths}

	traces := make([]matrix.Matrix, tableCount)
	traces[TableBeat] = s.renderBeats(&signatures)
	for i := range s.Windows {
		if w := &s.Windows[i]; w.Used != 0 {
			in := &s.Input.Windows[i]
			updates.Record(uint64(in.Place), w.Old, w.New, in.Path[:])
		}
	}
	var err error
	if traces[TableChains], err = signatures.Trace(heights[TableChains]); err != nil {
		return nil, nil, err
	}
	if traces[TableUpdate], err = updates.Trace(heights[TableUpdate], p); err != nil {
		return nil, nil, err
	}
	if traces[TableSponge], err = gadget.SpongeTrace(s.Messages, p, heights[TableSponge]); err != nil {
		return nil, nil, err
	}
	if traces[TableP2], err = p.Trace(heights[TableP2]); err != nil {
		return nil, nil, err
	}
	traces[TableRange8] = bytes.Trace()
	publics := make([][]field.Elem, tableCount)
	publics[TableBeat] = s.Publics
	return traces, publics, nil
}

func (s *Assignment) renderBeats(signatures *xmss.Recorder) matrix.Matrix {
	m := matrix.GetZero(len(s.Rows), s.Size.width())
	for i := range s.Rows {
		r, row := &s.Rows[i], m.Row(i)
		copy(row[beatHeader:], r.Header[:])
		copy(row[beatTime:], r.Time[:])
		row[beatReal], row[beatBalance], row[beatInverse] = r.Real, r.Balance, r.Inverse
		copy(row[beatGap:], r.Gap[:])
		copy(row[beatSlot:], r.Slot[:])
		copy(row[beatKey:], r.Key[:])
		if h := r.Heartbeat; h != nil {
			signatures.Record(row, beatSignature, r.Key, r.Anchor, &h.Signature)
			signatures.Paths.Record(h.Position(s.Input.Epoch), r.Anchor, h.Path[:])
			signatures.Bytes.Ask(rest(h.slot(), r.Slot[:], slotWeights[:]))
		}
	}
	for i := range s.Rows {
		if i%s.Size.Rows != s.Size.Rows-1 {
			r := &s.Rows[i]
			signatures.Bytes.Ask(rest(r.secondsTo(&s.Rows[i+1]), r.Gap[:], gapWeights[:]))
		}
	}
	for i := range s.Windows {
		s.renderWindow(&s.Windows[i], m.Rows(i*s.Size.Rows, (i+1)*s.Size.Rows))
	}
	return m
}

// renderWindow writes what stands on the first row, and what a batch has in columns.
func (s *Assignment) renderWindow(w *Entry, rows matrix.Matrix) {
	first := rows.Row(0)
	copy(first[windowOld:], w.Old[:])
	copy(first[windowNew:], w.New[:])
	if !s.Size.Batch() {
		return
	}
	for i := range rows.Height() {
		row := rows.Row(i)
		row[batchUsed], row[batchStart] = w.Used, w.Start
		copy(row[batchRoot:], w.After[:])
	}
	copy(first[batchRoot:], w.Before[:])
}
