package uptime

import (
	"rpp-node/prover/chain/header"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/uptime/internal/tables"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// Hours is the number of hours credited.
func (c *Claim) Hours() uint32 { return uint32(c.End.Hours() - c.Start.Hours()) }

// ClaimsDigest is the digest of the list of a batch. v has as many places as windows; those
// without one hold zeros.
func ClaimsDigest(v Variant, claims []Claim) gadget.Digest {
	const entry = 3 * gadget.Rate
	list := make([]field.Elem, v.Windows*entry)
	for i, c := range claims {
		place := list[i*entry:]
		copy(place, c.Address[:])
		copy(place[gadget.DigestLen:], c.Key[:])
		place[2*gadget.DigestLen] = gadget.Field.FromUint(c.Start.Hours())
		place[2*gadget.DigestLen+1] = gadget.Field.FromUint(c.End.Hours())
	}
	return gadget.Hash(tables.Windows, list)
}

// Claims is what the windows of w prove, in their order.
func Claims(v Variant, w *Witness) ([]Claim, error) {
	found, err := w.judge(v)
	if err != nil {
		return nil, err
	}
	return found.claims, nil
}

// Statement is the public values that w proves. It applies the chain's rules and shares
// the hash functions with the circuit, and nothing else: no table, no trace.
func Statement(v Variant, w *Witness) (Publics, error) {
	found, err := w.judge(v)
	if err != nil {
		return Publics{}, err
	}
	p := Publics{Chain: w.Chain, Epoch: w.Epoch, Accumulator: w.Accumulator, Before: w.Timetoke, After: found.after}
	if v.Batch() {
		p.Windows = ClaimsDigest(v, found.claims)
	} else {
		p.Claim = found.claims[0]
	}
	return p, nil
}

// Traces makes the traces of v's tables and, for each table, its public values. It
// refuses a witness that fails Check.
func Traces(v Variant, w *Witness) ([]matrix.Matrix, [][]field.Elem, error) {
	return TracesOn(v, w, gadget.Tracer{})
}

// TracesOn is Traces, made as the tracer says.
func TracesOn(v Variant, w *Witness, t gadget.Tracer) ([]matrix.Matrix, [][]field.Elem, error) {
	if err := w.Check(v); err != nil {
		return nil, nil, err
	}
	s := tables.Fill(v.size(), w.input())
	s.Bind()
	return s.Render(t)
}

func (w *Witness) input() *tables.Input {
	return &tables.Input{Chain: w.Chain, Epoch: w.Epoch, Accumulator: w.Accumulator, Timetoke: w.Timetoke, Windows: w.Windows}
}

// timeOf is a time that public values hold in hours.
func timeOf(hours field.Elem) (header.Time, bool) {
	t := header.Time(gadget.Field.Uint(hours)) * header.Hour
	return t, t <= header.MaxTime
}
