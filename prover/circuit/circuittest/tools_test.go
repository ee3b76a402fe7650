package circuittest_test

import (
	"slices"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/pruning"
	"rpp-node/prover/field"
	"rpp-node/prover/platform/testenv"
)

// The tools are tried on one family, against air.Check.
func prunings(t *testing.T) (*trial, *instance) {
	t.Helper()
	family, err := circuit.ByName(pruning.Family)
	if err != nil {
		t.Fatal(err)
	}
	f := trialOf(t, family)
	return f, f.instance(t, f.samples[0])
}

// without is the circuit without one constraint.
func without(c *air.Circuit, m circuittest.Mutant) *air.Circuit {
	less := *c
	less.Tables = slices.Clone(c.Tables)
	t := &less.Tables[m.Table]
	t.Constraints = slices.Delete(slices.Clone(t.Constraints), m.Number, m.Number+1)
	return &less
}

// A cell is loose exactly if the whole check notices neither change, of one or to zero.
func TestLoose(t *testing.T) {
	testenv.Long(t)
	_, in := prunings(t)
	loose := map[circuittest.Cell]bool{}
	for table := range in.traces {
		for row, columns := range circuittest.Loose(in.circuit, in.traces, in.publics, table) {
			for _, column := range columns {
				loose[circuittest.Cell{Table: table, Row: row, Column: column}] = true
			}
		}
	}
	if len(loose) == 0 {
		t.Error("no cell is free, not even those of the row without a node")
	}
	for table, trace := range in.traces {
		for i := table; i < len(trace.Values); i += 23 {
			was, noticed := trace.Values[i], 0
			for _, v := range []field.Elem{in.circuit.Field.Add(was, in.circuit.Field.One()), 0} {
				trace.Values[i] = v
				if v == was || in.circuit.Check(in.traces, in.publics) != nil {
					noticed++
				}
			}
			trace.Values[i] = was
			at := circuittest.Cell{Table: table, Row: i / trace.Width, Column: i % trace.Width}
			if free := noticed < 2; free != loose[at] {
				t.Errorf("%+v: loose %v, the check notices %d of 2 changes", at, loose[at], noticed)
			}
		}
	}
}

// What a case or a forgery is said to go through, it goes through.
func TestKills(t *testing.T) {
	testenv.Long(t)
	f, in := prunings(t)
	constraints := 0
	check := func(name string, c *air.Circuit, x *circuittest.Forgery, m circuittest.Mutant) {
		if m.Interaction {
			return
		}
		constraints++
		if c.Check(x.Traces, x.Publics) == nil {
			t.Errorf("%s: the circuit accepts it", name)
		}
		if err := without(c, m).Check(x.Traces, x.Publics); err != nil {
			t.Errorf("%s: %s refuses it: %v", name, m.Describe(c), err)
		}
	}
	for _, c := range f.cases() {
		v, err := f.Variant(c.Variant)
		if err != nil {
			t.Fatal(err)
		}
		built := v.Circuit()
		for _, m := range circuittest.Kills(built, c.Traces, c.Publics) {
			check(c.Name, built, &circuittest.Forgery{Traces: c.Traces, Publics: c.Publics}, m)
		}
	}
	forger := circuittest.NewForger(in.circuit, in.traces, in.publics, false)
	for i, m := range circuittest.Mutants(in.circuit) {
		if i%13 != 0 {
			continue
		}
		if x := forger.Forge(m); x != nil {
			check("forged", in.circuit, x, m)
		}
	}
	if constraints < 20 {
		t.Errorf("only %d constraints were tried", constraints)
	}
}
