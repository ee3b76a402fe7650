package circuit

import (
	"bytes"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/consensus"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/testenv"
)

// A witness with any one field changed is refused, or its traces do not prove what the
// verifier asks for: the statement of the witness as it was.
func TestEveryFieldIsBound(t *testing.T) {
	testenv.Long(t)
	for _, f := range Families() {
		t.Run(f.Name, func(t *testing.T) {
			free := map[string]bool{}
			c := changer{longest: map[string]int{}, names: []string{""}}
			for _, v := range f.Variants {
				c.names = append(c.names, v.Name)
			}
			data := circuittest.FixtureOf(f.Name)
			for i, s := range data.Samples {
				if i == 0 || !testing.Short() {
					changeFields(t, &f, s, &c, free)
				}
			}
			for list, n := range c.longest {
				if n == 0 {
					t.Errorf("%s is empty in all samples, so its elements were not tried", list)
				}
			}
			page, err := os.ReadFile(filepath.Join("..", "..", "docs", "chain", "circuits", f.Name+".md"))
			if err != nil {
				t.Fatal(err)
			}
			for _, name := range data.Unbound {
				if !free[name] || !strings.Contains(string(page), "`"+name+"` is unbound") {
					t.Errorf("%s: bound after all, or not documented as unbound", name)
				}
			}
		})
	}
}

// changeFields changes one field of a sample after another, and notes in free which of the
// unbound ones it could change.
func changeFields(t *testing.T, f *Family, s circuittest.Sample, c *changer, free map[string]bool) {
	w := smallWitness(t, f, s)
	b := w.Binary()
	w, err := changeable(w)
	if err != nil {
		t.Fatal(err)
	}
	v, err := f.Variant(s.Variant)
	if err != nil {
		t.Fatal(err)
	}
	circuit := v.Circuit()
	traces, publics, err := w.Traces()
	if err != nil || !proves(v, circuit, traces, publics) {
		t.Fatalf("%s: the sample proves nothing (%v)", s.Variant, err)
	}
	c.try = func(path string) {
		traces, _, err := w.Traces()
		if err != nil || !proves(v, circuit, traces, publics) {
			return
		}
		if name := fieldOf(path); slices.Contains(circuittest.FixtureOf(f.Name).Unbound, name) {
			free[name] = true
		} else {
			t.Errorf("%s: %s can be changed, and the proof holds", s.Variant, path)
		}
	}
	c.change(w.(interface{ content() reflect.Value }).content(), "")
	if !bytes.Equal(w.Binary(), b) {
		t.Errorf("%s: the witness was not restored after each change", s.Variant)
	}
}

// changeable undoes what the registry saves by relying on nobody's changing a decoded witness.
func changeable(w Witness) (_ Witness, err error) {
	switch w := w.(type) {
	case sourced[ledger.Variant, *ledger.Witness]:
		w.w, err = w.w.Family.DecodeBinary(w.Binary())
		return w, err
	case sourced[consensus.Variant, *consensus.Witness]:
		s := *w.s
		s.traces = func(v consensus.Variant, w *consensus.Witness, _ gadget.Tracer) ([]matrix.Matrix, [][]field.Elem, error) {
			return consensus.Traces(v, w)
		}
		w.s = &s
		return w, nil
	}
	return w, nil
}

// content is the family's own witness.
func (w sourced[V, W]) content() reflect.Value { return reflect.ValueOf(w.w).Elem() }

// proves reports whether a verifier with the key of v would accept a proof from traces.
func proves(v *Variant, c *air.Circuit, traces []matrix.Matrix, publics [][]field.Elem) bool {
	var heights []int
	for i := range traces {
		heights = append(heights, ntt.Log(traces[i].Height()))
	}
	allowed := slices.ContainsFunc(v.Heights, func(h []int) bool { return slices.Equal(h, heights) })
	return allowed && c.Check(traces, publics) == nil
}

var indices = regexp.MustCompile(`\[\d+\]`)

// fieldOf is a path without its indices.
func fieldOf(path string) string { return indices.ReplaceAllString(path, "") }
