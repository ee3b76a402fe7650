package keys

import (
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/scheduler"
)

func TestClassOf(t *testing.T) {
	for _, f := range circuit.Families() {
		if got := ClassOf(f.Name); got.String() != string(f.Priority) {
			t.Errorf("%s declares priority %q, but its class is %s", f.Name, f.Priority, got)
		}
	}
	// The class is stored with each job, so a released family keeps it.
	for family, want := range map[string]scheduler.Class{
		"consensus": scheduler.Consensus, "state": scheduler.State, "transaction": scheduler.Transaction,
		"pruning": scheduler.Pruning, "uptime": scheduler.Pruning, "no such family": scheduler.Pruning,
	} {
		if got := ClassOf(family); got != want {
			t.Errorf("%s has class %s, want %s", family, got, want)
		}
	}
}
