package metrics

import (
	"testing"

	"rpp-node/prover/circuit"
)

func TestEveryFamilyHasItsOwnLabel(t *testing.T) {
	for _, f := range circuit.Families() {
		if got := families.of(f.Name); got != f.Name {
			t.Errorf("%s is counted as %q", f.Name, got)
		}
	}
	if got := families.of("registered"); got != "registered" {
		t.Errorf("registered circuits are counted as %q", got)
	}
	if got := families.of("no such family"); got != other {
		t.Errorf("an unknown family is counted as %q", got)
	}
}
