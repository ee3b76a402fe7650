package tables

import (
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/path"
	"rpp-node/prover/circuit/gadget/xmss"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// Render writes the tables and the public values. What the rows of other tables ask of the
// shared ones is answered by these, true or not: a false claim has no answer there.
func (s *Assignment) Render(t gadget.Tracer) ([]matrix.Matrix, [][]field.Elem, error) {
	heights := s.Size.LogHeights()
	p := &gadget.Permutations{Tracer: t}
	var bytes gadget.Bytes
	var paths path.Recorder
	signatures := xmss.Recorder{P2: p, Bytes: &bytes, Paths: &paths}
	traces := make([]matrix.Matrix, tableCount)
	traces[TableVote] = s.renderVote(heights[TableVote], &signatures)
	var err error
	if traces[TableChains], err = signatures.Trace(heights[TableChains]); err != nil {
		return nil, nil, err
	}
	if traces[TablePath], err = paths.Trace(heights[TablePath], p); err != nil {
		return nil, nil, err
	}
	if traces[TableSponge], err = gadget.SpongeTrace(s.Messages, p, heights[TableSponge]); err != nil {
		return nil, nil, err
	}
	if traces[TableP2], err = p.Trace(heights[TableP2]); err != nil {
		return nil, nil, err
	}
	for i, n := range bytes.Trace().Values {
		traces[TableVote].Row(i)[voteByte] = n
	}
	publics := make([][]field.Elem, tableCount)
	publics[TableVote] = s.Publics
	return traces, publics, nil
}

func (s *Assignment) renderVote(logHeight int, rec *xmss.Recorder) matrix.Matrix {
	m := matrix.GetZero(1<<logHeight, voteWidth)
	for i := range m.Height() {
		row := m.Row(i)
		r := &s.Rows[i]
		row[voteReal], row[voteVoted] = r.Real, r.Voted
		copy(row[voteInput:], r.Input[:])
		copy(row[voteSignature+xmss.MessageAt:], r.Message[:])
		copy(row[voteEntry:], r.Entry[:])
		if i < s.Size.Validators {
			copy(row[voteEntry:], r.Record.Address[:])
		}
		copy(row[voteSignature+xmss.KeyAt:], r.Record.Key[:])
		copy(row[voteRoot:], r.Record.VRF[:])
		copy(row[votePower:], r.Power[:])
		row[voteCount] = r.Before.Count
		copy(row[voteVoters:], r.Before.Voters[:])
		copy(row[voteTotal:], r.Before.Total[:])
		copy(row[voteSupport:], r.Before.Support[:])
		for _, v := range r.Power {
			rec.Bytes.Ask(v)
		}
		if r.Voted != 0 {
			r.renderBallot(row, rec)
		}
	}
	return m
}

func (r *Row) renderBallot(row []field.Elem, rec *xmss.Recorder) {
	b := r.Ballot
	rec.Record(row, voteSignature, r.Record.Key, r.Message, &b.Signature)
	rec.P2.RecordHashOfBlock(gadget.VRFCommitment, b.VRF.Secret)
	rec.Paths.Record(r.Leaf, r.Commitment, b.VRF.Path[:])
	copy(row[voteSecret:], b.VRF.Secret[:])
	copy(row[voteCommitment:], r.Commitment[:])
	copy(row[voteOutput:], r.Output[:])
}
