package circuit

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

// Of every variant's public values, each single one that is out of its range is refused,
// whichever it is: a limb, a count, an epoch, a slot, a round, a phase, an hour.
func TestCheckPublicsRefusesEachMalformedValue(t *testing.T) {
	rng := rand.New(rand.NewPCG(12, 0))
	p := gadget.Field.Modulus()
	for _, f := range Families() {
		all := slices.Concat(f.Variants, f.Former)
		for i := range all {
			v := &all[i]
			publics := publicsOf(t, &f, v, nil)
			if err := v.CheckPublics(publics, AnyChain); err != nil {
				t.Errorf("%s/%s: the honest statement: %v", f.Name, v.Name, err)
			}
			table := slices.IndexFunc(publics, func(l []field.Elem) bool { return len(l) > 0 })
			values, at := publics[table], 0
			try := func(name string, at int, e field.Elem, refuse bool) {
				t.Helper()
				honest := values[at]
				values[at] = e
				if err := v.CheckPublics(publics, AnyChain); refuse != errors.Is(err, ErrPublics) || !refuse && err != nil {
					t.Errorf("%s/%s: %s: element %d is %d: %v", f.Name, v.Name, name, at, uint32(e), err)
				}
				values[at] = honest
			}
			for _, part := range circuittest.FixtureOf(f.Name).PublicsOf(v.Name) {
				digest := part.Digest
				for range part.Elements {
					try(part.Name, at, field.Elem(p), true) // not reduced
					try(part.Name, at, gadget.Field.FromUint(uint64(p-1)), !digest)
					for range 4 {
						try(part.Name, at, gadget.Field.FromUint(1<<22+rng.Uint64N(uint64(p)-1<<22)), !digest)
					}
					if part.Elements == gadget.LimbsU64 && !digest {
						try(part.Name, at, gadget.Field.FromUint(1<<gadget.LimbBits), true)
					}
					at++
				}
			}
			if at != len(values) {
				t.Errorf("%s/%s: %d public values are listed, there are %d", f.Name, v.Name, at, len(values))
			}
			for name, list := range map[string][][]field.Elem{
				"no tables":           nil,
				"a table less":        publics[:len(publics)-1],
				"a value less":        with(publics, table, values[1:]),
				"a value more":        with(publics, table, append(slices.Clone(values), 0)),
				"a value of no table": with(publics, (table+1)%len(publics), values[:1]),
			} {
				if err := v.CheckPublics(list, AnyChain); !errors.Is(err, ErrPublics) {
					t.Errorf("%s/%s: %s: %v", f.Name, v.Name, name, err)
				}
			}
		}
	}
}

func with(publics [][]field.Elem, table int, values []field.Elem) [][]field.Elem {
	publics = slices.Clone(publics)
	publics[table] = values
	return publics
}

func publicsOf(t *testing.T, f *Family, v *Variant, chain *uint64) [][]field.Elem {
	t.Helper()
	w, err := f.SampleOf(SampleOptions{Variant: v.Name, Size: 1, Seed: 3, Chain: chain})
	if err != nil {
		t.Fatal(err)
	}
	if w, err = v.Take(w); err != nil {
		t.Fatal(err)
	}
	publics, err := w.Publics()
	if err != nil {
		t.Fatal(err)
	}
	return publics
}

// A statement is of one chain, and a proof of it is bound to the same; chain 0 is for
// development. The statements of some families name no chain.
func TestCheckPublicsComparesTheChain(t *testing.T) {
	chain := uint64(1)<<63 + 7
	for _, f := range Families() {
		all := slices.Concat(f.Variants, f.Former)
		for i := range all {
			v := &all[i]
			publics := publicsOf(t, &f, v, &chain)
			for _, bound := range []uint64{chain, AnyChain} {
				if err := v.CheckPublics(publics, bound); err != nil {
					t.Errorf("%s/%s of chain %d, bound to %d: %v", f.Name, v.Name, chain, bound, err)
				}
			}
			for _, bound := range []uint64{7, chain + 1, 1<<64 - 1} {
				if err := v.CheckPublics(publics, bound); errors.Is(err, ErrChain) != circuittest.FixtureOf(f.Name).NamesChain {
					t.Errorf("%s/%s of chain %d, bound to %d: %v", f.Name, v.Name, chain, bound, err)
				}
			}
		}
	}
}
