package consensus

import (
	"rpp-node/prover/circuit/consensus/internal/tables"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// Traces makes the traces of v's tables and, for each table, its public values. It
// refuses a witness that fails Check.
func Traces(v Variant, w *Witness) ([]matrix.Matrix, [][]field.Elem, error) {
	if err := w.Check(v); err != nil {
		return nil, nil, err
	}
	return TracesOfChecked(v, w)
}

// TracesOfChecked is Traces for a witness that has passed Check for v and has not changed.
func TracesOfChecked(v Variant, w *Witness) ([]matrix.Matrix, [][]field.Elem, error) {
	return TracesOfCheckedOn(v, w, gadget.Tracer{})
}

// TracesOfCheckedOn is TracesOfChecked, made as the tracer says.
func TracesOfCheckedOn(v Variant, w *Witness, t gadget.Tracer) ([]matrix.Matrix, [][]field.Elem, error) {
	s := tables.Fill(v.size(), w.input())
	s.Bind()
	return s.Render(t)
}

func (w *Witness) input() *tables.Input {
	in := &tables.Input{Vote: w.Vote, Randomness: w.Randomness, Witnesses: w.Witnesses, Reputation: w.Reputation}
	for _, r := range w.Set {
		in.Set = append(in.Set, tables.Member{Record: r})
	}
	for i := range w.Ballots {
		b := &w.Ballots[i]
		in.Set[b.Validator].Ballot = &tables.Ballot{Signature: b.Signature, VRF: b.VRF}
	}
	return in
}
