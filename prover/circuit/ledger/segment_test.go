package ledger

import (
	"errors"
	"math"
	"strings"
	"testing"

	"rpp-node/prover/chain/account"
	"rpp-node/prover/circuit/gadget"
)

// segments are two of one block of six transactions.
func segments(t *testing.T) (f *Family, all []*Witness, whole *Witness) {
	t.Helper()
	f = New(Family{Name: "state", Format: "rpp-witness-state-1", Magic: "rpp-wstt", Block: true, Variants: []Variant{
		{Name: "segment-4", Transactions: 4, Segment: true}, {Name: "block-512", Transactions: 512},
	}})
	b, err := f.Variants[0].draw(3, 2, 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	b.head.Proposer = account.AddressOf(gadget.Digest{1}) // who has no account until the end
	whole = f.Variants[1].Open(b.accounts, b.head, b.transfers)
	if all, err = f.Variants[0].OpenBlock(b.accounts, b.head, b.transfers, 4); err != nil || len(all) != 2 {
		t.Fatalf("%d segments: %v", len(all), err)
	}
	return f, all, whole
}

func TestSegmentsEndWhereTheBlockDoes(t *testing.T) {
	f, all, whole := segments(t)
	want, err1 := f.Variants[1].Statement(whole)
	got, err2 := f.Variants[0].Statement(all[1])
	if err := errors.Join(err1, err2); err != nil || got.After != want.After || got.Fees != want.Fees {
		t.Errorf("%+v, want %+v: %v", got, want, err)
	}
}

// The traces of a segment satisfy the circuit under its statement, and under no other.
func TestSegmentsBindTheirPublics(t *testing.T) {
	f, all, _ := segments(t)
	v := f.Variants[0]
	c := v.Circuit()
	for _, w := range all {
		p, err1 := v.Statement(w)
		traces, _, err2 := v.Traces(w)
		if err := errors.Join(err1, err2); err != nil {
			t.Fatal(err)
		}
		if err := c.Check(traces, v.Lists(&p)); err != nil {
			t.Fatal(err)
		}
		for name, change := range map[string]func(*Segment){
			"prior":        func(s *Segment) { s.Prior[7] ^= 1 },
			"carried":      func(s *Segment) { s.Carried.Lo ^= 1 },
			"carried high": func(s *Segment) { s.Carried.Hi ^= 1 << 63 },
			"last":         func(s *Segment) { s.Last = !s.Last },
		} {
			other := p
			if change(&other.Segment); c.Check(traces, v.Lists(&other)) == nil {
				t.Errorf("last %v: %s is not bound", w.Segment.Last, name)
			}
		}
		values := v.Lists(&p)[PublicTable]
		if got, err := v.DecodePublics(values); err != nil || got != p {
			t.Errorf("%+v, %v", got, err)
		}
		values[len(values)-1] = gadget.Field.FromUint(2)
		if _, err := v.DecodePublics(values); !errors.Is(err, ErrPublics) {
			t.Errorf("last = 2: %v", err)
		}
	}
}

func TestSegmentWitnesses(t *testing.T) {
	f, all, whole := segments(t)
	for _, w := range all {
		text, err1 := f.DecodeJSON(w.AppendJSON(nil))
		bin, err2 := f.DecodeBinary(w.AppendBinary(nil))
		if err := errors.Join(err1, err2); err != nil || *text.Segment != *w.Segment || *bin.Segment != *w.Segment {
			t.Fatalf("a segment is read as another: %v", err)
		}
	}
	whole.Segment, all[0].Segment = all[0].Segment, nil
	all[1].Segment.Carried = gadget.U128{Hi: math.MaxUint64, Lo: math.MaxUint64}
	for _, w := range append(all, whole) {
		if _, err := f.DecodeJSON(w.AppendJSON(nil)); !errors.Is(err, ErrWitness) || !strings.Contains(err.Error(), "segment") {
			t.Errorf("%s: %v", w.Variant, err)
		}
	}
}
