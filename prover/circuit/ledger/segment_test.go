package ledger_test

import (
	"errors"
	"math"
	"strings"
	"testing"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger"
)

// segments are two of one block of six transactions.
func segments(t *testing.T) (f *ledger.Family, all []*ledger.Witness, whole *ledger.Witness) {
	t.Helper()
	f = ledger.New(ledger.Family{Name: "state", Format: "rpp-witness-state-1", Magic: "rpp-wstt", Block: true, Variants: []ledger.Variant{
		{Name: "segment-4", Transactions: 4, Segment: true}, {Name: "block-512", Transactions: 512},
	}})
	s := newScene(t) // The proposer has no account until the end of the block.
	people := []*person{s.person(1, 1000), s.person(2, 1000), s.person(3, 1000), s.person(4, 1000), s.person(9, 0)}
	for i := range 6 {
		s.pay(people[i%4], people[i%4+1].address, 5)
	}
	whole = f.Variants[1].Open(s.accounts, s.head, s.list)
	all, err := f.Variants[0].OpenBlock(s.accounts, s.head, s.list, 4)
	if err != nil || len(all) != 2 {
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
		for name, change := range map[string]func(*ledger.Segment){
			"prior":        func(s *ledger.Segment) { s.Prior[7] ^= 1 },
			"carried":      func(s *ledger.Segment) { s.Carried.Lo ^= 1 },
			"carried high": func(s *ledger.Segment) { s.Carried.Hi ^= 1 << 63 },
			"last":         func(s *ledger.Segment) { s.Last = !s.Last },
		} {
			other := p
			if change(&other.Segment); c.Check(traces, v.Lists(&other)) == nil {
				t.Errorf("last %v: %s is not bound", w.Segment.Last, name)
			}
		}
		values := v.Lists(&p)[ledger.PublicTable]
		if got, err := v.DecodePublics(values); err != nil || got != p {
			t.Errorf("%+v, %v", got, err)
		}
		values[len(values)-1] = gadget.Field.FromUint(2)
		if _, err := v.DecodePublics(values); !errors.Is(err, ledger.ErrPublics) {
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
		if _, err := f.DecodeJSON(w.AppendJSON(nil)); !errors.Is(err, ledger.ErrWitness) || !strings.Contains(err.Error(), "segment") {
			t.Errorf("%s: %v", w.Variant, err)
		}
	}
}
