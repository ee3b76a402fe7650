package uptime

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/chain/header"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

// The public values of one sample, for good.
func TestStatementGolden(t *testing.T) {
	got := map[string]Publics{}
	for _, name := range []string{"hour-3", "hour", "batch-2x3"} {
		v := variant(t, name)
		var err error
		if got[name], err = Statement(v, sample(t, v, v.capacity())); err != nil {
			t.Fatal(err)
		}
	}
	text, err := json.MarshalIndent(got, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	text = append(text, '\n')
	path := filepath.Join("testdata", "statements.json")
	if *update {
		if err := os.WriteFile(path, text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if string(text) != string(want) {
		t.Errorf("the statements changed: chains that hold the old ones would not accept them\n%s", text)
	}
}

// Every public value is bound.
func TestEveryPublicValue(t *testing.T) {
	for _, c := range []struct {
		variant string
		size    int
	}{{"hour-3", 2}, {"hour-3", 3}, {"batch-2x3", 3}, {"batch-2x3", 6}} {
		v := variant(t, c.variant)
		circuit := Circuit(v)
		traces, publics, err := Traces(v, sample(t, v, c.size))
		if err != nil {
			t.Fatal(err)
		}
		list := publics[PublicTable]
		for i, was := range list {
			for _, other := range []field.Elem{circuit.Field.Add(was, circuit.Field.One()), circuit.Field.Neg(circuit.Field.One())} {
				list[i] = other
				if err := circuit.Check(traces, publics); err == nil {
					t.Errorf("%s: public value %d changed: no error", c.variant, i)
				}
			}
			list[i] = was
		}
	}
}

func TestPublicsRoundTrip(t *testing.T) {
	for _, name := range []string{"hour-3", "batch-2x3"} {
		v := variant(t, name)
		p, err := Statement(v, sample(t, v, v.capacity()))
		if err != nil {
			t.Fatal(err)
		}
		if back, err := DecodePublics(v, p.Encode(v)); err != nil || back != p {
			t.Errorf("%s: %+v, %v", name, back, err)
		}
	}
}

func TestDecodePublicsRefuses(t *testing.T) {
	v := variant(t, Default)
	values := (&Publics{Claim: Claim{Start: 5 * header.Hour, End: 7 * header.Hour}}).Encode(v)
	places := map[string]int{}
	at := 0
	for _, f := range PublicFields(v) {
		places[f.Name] = at
		at += f.Elements
	}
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
		if _, err := DecodePublics(v, c.values); !errors.Is(err, ErrPublics) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v, want an error that says %q", c.name, err, c.says)
		}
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
		if _, err := variant(t, "hour-3").Sample(size, 0); !errors.Is(err, ErrVariant) {
			t.Errorf("%d of 3: %v", size, err)
		}
	}
	a, b, c := sample(t, variant(t, "hour-3"), 2), sample(t, variant(t, "hour-3"), 2), sample(t, variant(t, "hour-3"), 3)
	if string(a.AppendBinary(nil)) != string(b.AppendBinary(nil)) || a.Accumulator == c.Accumulator {
		t.Error("samples do not follow their arguments")
	}
}
