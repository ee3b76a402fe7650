package consensus

import (
	"errors"
	"slices"
	"testing"

	"rpp-node/prover/chain/validator"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/platform/testenv"
)

// Every public value is bound.
func TestEveryPublicValue(t *testing.T) {
	testenv.Long(t)
	v := suite.Variant(t, "validators-8")
	suite.BindsPublics(t, v, suite.Sample(t, v, 7, 5), 1000)
}

// The public values of one sample, for good.
func TestStatementGolden(t *testing.T) {
	got := map[string]Publics{}
	for _, v := range Variants() {
		got[v.Name] = suite.StatementOf(t, suite.Sample(t, v, v.Validators*3/4, 7))
	}
	suite.GoldenStatements(t, "statements", got)
}

func TestPublicsRoundTrip(t *testing.T) {
	for _, v := range Variants() {
		p := suite.StatementOf(t, suite.Sample(t, v, v.Validators, 8))
		if back, err := DecodePublics(p.Encode()); err != nil || back != p {
			t.Errorf("%s: %+v, %v", v.Name, back, err)
		}
	}
}

func TestDecodePublicsRefuses(t *testing.T) {
	values := (&Publics{Support: 3, Total: 4}).Encode()
	places := circuittest.PublicOffsets(t, PublicFields(), len(values))
	set := func(at int, v uint64) []field.Elem {
		c := slices.Clone(values)
		c[at] = gadget.Field.FromUint(v)
		return c
	}
	unreduced := slices.Clone(values)
	unreduced[3] = field.Elem(gadget.Field.Modulus())
	for _, c := range []struct {
		name, says string
		values     []field.Elem
	}{
		{"none", "0 elements", nil},
		{"one fewer", "86 elements", values[1:]},
		{"one more", "88 elements", append(slices.Clone(values), 0)},
		{"not reduced", "element 3", unreduced},
		{"chain", "chain: a limb", set(places["chain"]+3, 1<<16)},
		{"height", "height: a limb", set(places["height"], 1<<16)},
		{"epoch", "epoch: a limb", set(places["epoch"], 1<<16)},
		{"slot", "slot: 1440", set(places["slot"], validator.SlotsPerEpoch)},
		{"round", "round: 7", set(places["round"], validator.Rounds)},
		{"phase", "phase: 2", set(places["phase"], uint64(validator.Phases))},
		{"voters", "voters: 65536", set(places["voters"]+7, 1<<16)},
		{"support", "support: a limb", set(places["support"], 1<<16)},
		{"total", "total: a limb", set(places["total"]+1, 1<<16)},
	} {
		_, err := DecodePublics(c.values)
		circuittest.WantError(t, c.name, err, ErrPublics, c.says)
	}
}

// Samples are of the size that is asked for, and follow the seed.
func TestSample(t *testing.T) {
	testenv.Long(t)
	for _, size := range []int{1, 8, 9, 96, 128} {
		w, err := Sample(size, 3)
		if err != nil {
			t.Fatal(err)
		}
		v := variants[0]
		if size > v.Validators {
			v = variants[1]
		}
		if w.Variant != v.Name || len(w.Set) != size || len(w.Witnesses) != v.Witnesses || len(w.Ballots) > size {
			t.Errorf("size %d: %s with %d validators, %d ballots, %d commitments", size, w.Variant, len(w.Set), len(w.Ballots), len(w.Witnesses))
		}
	}
	for _, size := range []int{-1, 0, 129} {
		if _, err := Sample(size, 0); !errors.Is(err, ErrVariant) {
			t.Errorf("size %d: %v", size, err)
		}
	}
	v := suite.Variant(t, "validators-8")
	a, b, c := suite.Sample(t, v, 5, 1), suite.Sample(t, v, 5, 1), suite.Sample(t, v, 5, 2)
	if string(a.AppendBinary(nil)) != string(b.AppendBinary(nil)) || string(a.AppendBinary(nil)) == string(c.AppendBinary(nil)) {
		t.Error("samples do not follow the seed")
	}
}
