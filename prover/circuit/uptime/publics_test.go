package uptime

import (
	"errors"
	"slices"
	"testing"

	"rpp-node/prover/chain/header"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

// The public values of one sample, for good.
func TestStatementGolden(t *testing.T) {
	got := map[string]Publics{}
	for _, name := range []string{"hour-3", "hour", "batch-2x3"} {
		v := suite.Variant(t, name)
		got[name] = suite.StatementOf(t, suite.Sample(t, v, v.capacity(), 3))
	}
	suite.GoldenStatements(t, "statements", got)
}

// Every public value is bound.
func TestEveryPublicValue(t *testing.T) {
	for _, c := range []struct {
		variant string
		size    int
	}{{"hour-3", 2}, {"hour-3", 3}, {"batch-2x3", 3}, {"batch-2x3", 6}} {
		v := suite.Variant(t, c.variant)
		suite.BindsPublics(t, v, suite.Sample(t, v, c.size, 3))
	}
}

func TestPublicsRoundTrip(t *testing.T) {
	for _, name := range []string{"hour-3", "batch-2x3"} {
		v := suite.Variant(t, name)
		p := suite.StatementOf(t, suite.Sample(t, v, v.capacity(), 3))
		if back, err := DecodePublics(v, p.Encode(v)); err != nil || back != p {
			t.Errorf("%s: %+v, %v", name, back, err)
		}
	}
}

func TestDecodePublicsRefuses(t *testing.T) {
	v := suite.Variant(t, Default)
	values := (&Publics{Claim: Claim{Start: 5 * header.Hour, End: 7 * header.Hour}}).Encode(v)
	places := circuittest.PublicOffsets(t, PublicFields(v), len(values))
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
		{"one fewer", "47 elements", values[1:]},
		{"not reduced", "element 3", unreduced},
		{"chain", "chain: a limb", set(places["chain"]+2, 1<<16)},
		{"epoch", "epoch: 745654", set(places["epoch"], EpochLimit)},
		{"start", "start: the hour is after", set(places["start"], 1<<21)},
		{"end", "end: the hour must be after", set(places["end"], 5)},
		{"hours", "hours: 3", set(places["hours"], 3)},
	} {
		_, err := DecodePublics(v, c.values)
		circuittest.WantError(t, c.name, err, ErrPublics, c.says)
	}
}

func TestSample(t *testing.T) {
	for _, c := range []struct {
		size    int
		variant string
		windows int
	}{{1, "hour-3", 1}, {4, "hour", 1}, {12, "hour", 1}, {15, "hour", 1}, {16, "batch-128x7", 3}} {
		w, err := Sample(c.size, 3)
		if err != nil {
			t.Fatal(err)
		}
		if w.Variant != c.variant || len(w.Windows) != c.windows || len(w.Windows[0].Heartbeats) != c.size/c.windows {
			t.Errorf("size %d: %s with %d windows of %d heartbeats", c.size, w.Variant, len(w.Windows), len(w.Windows[0].Heartbeats))
		}
	}
	if _, err := Sample(897, 0); !errors.Is(err, ErrVariant) {
		t.Errorf("897: %v", err)
	}
	for _, size := range []int{-1, 0, 4} {
		if _, err := suite.Variant(t, "hour-3").Sample(size, 0); !errors.Is(err, ErrVariant) {
			t.Errorf("%d of 3: %v", size, err)
		}
	}
	a, b, c := suite.Sample(t, suite.Variant(t, "hour-3"), 2, 3), suite.Sample(t, suite.Variant(t, "hour-3"), 2, 3), suite.Sample(t, suite.Variant(t, "hour-3"), 3, 3)
	if string(a.AppendBinary(nil)) != string(b.AppendBinary(nil)) || a.Accumulator == c.Accumulator {
		t.Error("samples do not follow their arguments")
	}
}
