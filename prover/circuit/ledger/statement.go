package ledger

import (
	"slices"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger/internal/tables"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// Head is what a block's list begins with.
type Head struct {
	Height   uint64
	Chain    uint64
	Proposer gadget.Digest // address
}

// BlockDigest is the digest of a block's list.
func BlockDigest(h Head, ids []gadget.Digest) gadget.Digest {
	height, chain := gadget.LimbsOfU64(h.Height), gadget.LimbsOfU64(h.Chain)
	return gadget.Hash(tables.BlockList, slices.Concat(height[:], chain[:], h.Proposer[:], concat(ids)))
}

// TransactionDigest is the digest of a list that is no block's.
func TransactionDigest(ids []gadget.Digest) gadget.Digest {
	return gadget.Hash(tables.TransactionList, concat(ids))
}

func concat(digests []gadget.Digest) []field.Elem {
	var out []field.Elem
	for _, d := range digests {
		out = append(out, d[:]...)
	}
	return out
}

// Statement is the public values that w proves. It applies the list without making a trace.
func (v Variant) Statement(w *Witness) (Publics, error) {
	in, err := w.apply(v, nil)
	if err != nil {
		return Publics{}, err
	}
	return w.statement(in), nil
}

func (w *Witness) statement(in *tables.Input) Publics {
	p := Publics{Segment: in.Segment, Fees: in.Segment.Carried, Before: in.Root, After: in.Root, Count: uint32(len(w.Transfers)), Height: w.Height, Chain: w.Chain}
	ids := ids(w.Transfers)
	for i := range in.Transfers {
		t := &in.Transfers[i]
		p.Fees, _ = p.Fees.Add(gadget.U128{Lo: t.Transaction.Fee})
		p.After = t.Receiver.Root
	}
	switch head := (Head{w.Height, w.Chain, w.Proposer}); {
	case w.Segment != nil:
		p.List = SegmentDigest(head, w.Segment.Prior, ids)
	case w.Family.Block:
		p.List = BlockDigest(head, ids)
	default:
		p.List = TransactionDigest(ids)
	}
	if in.Fees != nil {
		p.After = in.Fees.Receiver.Root
	}
	return p
}

// Traces makes the traces of v's tables and, for each table, its public values. It refuses
// a witness that proves nothing.
func (v Variant) Traces(w *Witness) ([]matrix.Matrix, [][]field.Elem, error) {
	return v.TracesOn(w, gadget.Tracer{})
}

// TracesOn is Traces, made as the tracer says.
func (v Variant) TracesOn(w *Witness, t gadget.Tracer) ([]matrix.Matrix, [][]field.Elem, error) {
	in, err := w.apply(v, t.Loop)
	if err != nil {
		return nil, nil, err
	}
	s := tables.Fill(v.size(), in, t.Loop)
	s.Conclude()
	return s.Render(t)
}
