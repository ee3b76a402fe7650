package circuit

import (
	"slices"
	"testing"

	"rpp-node/prover/circuit/bench"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/platform/testenv"
)

// Rows that kernels make from records, many at a time, are those that one makes alone from its
// first cells: in every family, and whatever is proved.
func FuzzRecipes(f *testing.F) {
	testenv.Long(f)
	for i := range Families() {
		f.Add(uint8(i), uint64(3+i))
	}
	permutation := bench.NewPermutation(gadget.Field, gadget.StateLen)
	f.Fuzz(func(t *testing.T, which uint8, seed uint64) {
		families := Families()
		family := &families[int(which)%len(families)]
		samples := circuittest.FixtureOf(family.Name).Samples
		sample := samples[seed%uint64(len(samples))]
		w, err := family.SampleOf(SampleOptions{Variant: sample.Variant, Size: sample.Size, Seed: seed})
		if err != nil {
			t.Skip(err)
		}
		traces, _, err := w.Traces()
		if err != nil {
			t.Fatal(err)
		}
		v, err := family.Variant(w.Variant())
		if err != nil {
			t.Fatal(err)
		}
		made := 0
		for i, table := range v.Circuit().Tables {
			if table.Name != "p2" && table.Name != "chains" {
				continue
			}
			made++
			for r := range traces[i].Height() {
				row := traces[i].Rows(r, r+1)
				alone := row
				alone.Values = slices.Clone(row.Values)
				clear(alone.Values[gadget.StateLen:permutation.Width()])
				permutation.Fill(alone, 0)
				if !slices.Equal(alone.Values, row.Values) {
					t.Fatalf("%s/%s, seed %d, table %s, row %d: another row than alone", family.Name, v.Name, seed, table.Name, r)
				}
			}
		}
		if made == 0 {
			t.Fatalf("%s/%s has no table of permutations", family.Name, v.Name)
		}
	})
}
