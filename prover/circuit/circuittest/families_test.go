package circuittest_test

import (
	"fmt"
	"maps"
	"sync"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/circuittest/small"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// negative holds the negative cases by family: attempts to prove a false statement.
var negative = map[string]func() []circuittest.Case{}

// register adds a family's negative cases and its entries for the map redundant. Each family
// calls it from its own file family_NAME_test.go.
func register(family string, cases func() []circuittest.Case, redundantConstraints map[string]string) {
	negative[family] = sync.OnceValue(cases) // Several tests read them, and no test changes them.
	maps.Copy(redundant, redundantConstraints)
}

// trial is a family with what is tried with it.
type trial struct {
	*circuit.Family
	samples []small.Sample
	cases   func() []circuittest.Case
}

// eachFamily runs a test for every family of the registry.
func eachFamily(t *testing.T, run func(t *testing.T, f *trial)) {
	t.Helper()
	for _, f := range circuit.Families() {
		t.Run(f.Name, func(t *testing.T) { run(t, trialOf(t, &f)) })
	}
}

func trialOf(tb testing.TB, f *circuit.Family) *trial {
	tb.Helper()
	tr := &trial{f, small.Samples(f.Name), negative[f.Name]}
	if tr.cases == nil {
		tb.Fatalf("%s has no negative cases: register them in family_%[1]s_test.go", f.Name)
	}
	return tr
}

// instance is an honest set of traces.
type instance struct {
	name    string
	circuit *air.Circuit
	traces  []matrix.Matrix
	publics [][]field.Elem
}

func (f *trial) instance(tb testing.TB, s small.Sample) *instance {
	tb.Helper()
	b, err := s.Witness()
	if err != nil {
		tb.Fatal(err)
	}
	w, err := f.Decode(b)
	if err != nil {
		tb.Fatal(err)
	}
	v, err := f.Variant(s.Variant)
	if err != nil {
		tb.Fatal(err)
	}
	in := &instance{name: fmt.Sprintf("%s with %d, seed %d", s.Variant, s.Size, s.Seed), circuit: v.Circuit()}
	if in.traces, in.publics, err = w.Traces(); err != nil {
		tb.Fatal(err)
	}
	return in
}

// short is a trace of Sponge with messages that families do not have: of one block, and
// several lengths.
func short(tb testing.TB) *instance {
	tb.Helper()
	p := gadget.NewPermutations()
	var messages []gadget.Message
	for i, n := range []int{1, 20, 8, 0, 17} {
		elems := make([]field.Elem, n)
		for k := range elems {
			elems[k] = gadget.Field.FromUint(uint64(1000*i + k))
		}
		messages = append(messages, gadget.NewMessage(uint64(i), gadget.Header, elems))
	}
	sponge, err := gadget.SpongeTrace(messages, p, 4)
	if err != nil {
		tb.Fatal(err)
	}
	p2, err := p.Trace(5)
	if err != nil {
		tb.Fatal(err)
	}
	in := &instance{name: "short messages"}
	c := &air.Circuit{Field: gadget.Field, Tables: []air.Table{gadget.Sponge(), gadget.P2()}}
	in.circuit, in.traces, in.publics = circuittest.Isolate(c, []matrix.Matrix{sponge, p2}, make([][]field.Elem, 2), func(string) bool { return true })
	return in
}
