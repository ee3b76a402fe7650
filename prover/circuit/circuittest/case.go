package circuittest

import (
	"errors"
	"slices"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// Case is an attempt to prove something false: traces of heights that the variant allows,
// in which a competent liar has recomputed everything that follows from the lie.
type Case struct {
	Name    string
	Breaks  string // which of the things that the family must never prove
	Caught  string // where the check sees it, as Where says it
	Variant string
	Traces  []matrix.Matrix
	Publics [][]field.Elem // what the liar claims
	Base    [][]field.Elem // optional: what an honest prover would claim for the same input
}

// Where names the place at which air.Check has found a fault: "table NAME", "bus NAME",
// or "nothing".
func Where(err error) string {
	var constraint *air.ConstraintError
	var balance *air.BalanceError
	switch {
	case errors.As(err, &constraint):
		return "table " + constraint.Table
	case errors.As(err, &balance):
		return "bus " + balance.Bus
	case err == nil:
		return "nothing"
	}
	return "an error of another kind"
}

// CheckCases runs a subtest for each case. A case must have a name of its own, must have traces
// of heights that its variant allows, and must fail the constraint check where Caught says.
func CheckCases(t *testing.T, cases []Case, variant func(name string) (c *air.Circuit, logHeights [][]int)) {
	if len(cases) == 0 {
		t.Error("there are no cases")
	}
	names := map[string]bool{}
	circuits, allowed := map[string]*air.Circuit{}, map[string][][]int{}
	for _, c := range cases {
		if circuits[c.Variant] == nil {
			circuits[c.Variant], allowed[c.Variant] = variant(c.Variant)
		}
		t.Run(c.Breaks+"/"+c.Name, func(t *testing.T) {
			if names[c.Name] {
				t.Error("two cases have this name")
			}
			names[c.Name] = true
			if err := circuits[c.Variant].CheckShape(c.Traces, c.Publics); err != nil {
				t.Fatalf("the traces do not fit the circuit: %v", err)
			}
			fits := func(trace matrix.Matrix, logHeight int) bool { return trace.Height() == 1<<logHeight }
			if !slices.ContainsFunc(allowed[c.Variant], func(h []int) bool { return slices.EqualFunc(c.Traces, h, fits) }) {
				t.Errorf("the log2 heights of the traces are not among %v", allowed[c.Variant])
			}
			err := circuits[c.Variant].Check(c.Traces, c.Publics)
			if got := Where(err); got != c.Caught {
				t.Errorf("caught by %s, want %s (%v)", got, c.Caught, err)
			}
		})
	}
}
