package aggregate

import (
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit"
	"rpp-node/prover/lookup"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit/lint"
)

// The unit pack has one message for both sides of a list. A row that asks has the count 1, for which the weight is declared.
// A row that offers has a free count, like any entry of a table: the program fixes its address, and the memory its value.
func TestMachineHasOnlyTheFreeCountOfItsLists(t *testing.T) {
	testenv.Long(t)
	for _, l := range programsFor(func(v *circuit.Variant) bool { return v.Family == "pruning" && v.Capacity <= 16 }) {
		written := must(released.layerOf(&l).load(must(released.compile(&l)))).Circuit
		for _, c := range []*air.Circuit{written, lookup.Pack(written, nil)} {
			report := lint.Check(c, lint.Options{})
			if f := report.Findings; len(f) != 1 || f[0].Code != lint.UnboundedCount || len(f[0].Indexes) != 1 || len(report.Unchecked) > 0 {
				t.Errorf("%s: %v", l.Name, report)
			}
		}
	}
}
