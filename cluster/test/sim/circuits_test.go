package sim

import (
	"cmp"
	"strings"
	"testing"

	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/platform/testenv"
)

// TestCircuitSeeds is TestSeeds with tenants who register circuits.
func TestCircuitSeeds(t *testing.T) {
	testenv.Long(t)
	runMode(t, cmp.Or(*countFlag, 40), Seams{Circuits: true}, "-sim.circuits", seenRegistration, seenAttachedReleased)
}

// runMode runs n seeds with the seams that a flag of TestSeed selects. They must meet the hits from first up to end.
func runMode(t *testing.T, n uint64, seams Seams, flag string, first, end hit) {
	s := runSeeds(*fromFlag, n, seams)
	for _, seed := range sortedKeys(s.failed) {
		o := s.failed[seed]
		t.Errorf("seed %d: %s\n%s\nrepeat: go test ./cluster/test/sim -run '^TestSeed$' -v -args %s -sim.seed=%d",
			seed, &o, strings.Join(o.Violations, "\n"), flag, seed)
	}
	s.checkFindings(t, n)
	for h := first; h < end; h++ {
		t.Logf("%d %s", s.total.Hits[h], h)
		if s.total.Hits[h] == 0 {
			t.Errorf("%s: none in %d seeds", h, n)
		}
	}
}

// The oracle notices a state machine in which a tenant's registration removes another tenant's circuit.
func TestOracleNoticesAStolenSlot(t *testing.T) {
	steal := func(_ int, s *fsm.State, index uint64, c fsm.Command) fsm.Result {
		if put, ok := c.(*fsm.PutCircuit); ok && put.Tenant != "idle" {
			fsm.Apply(s, index, &fsm.DropCircuit{Header: put.Header, Tenant: "idle", Fingerprint: newCircuit("idle", 0).blobs.Fingerprint})
		}
		return fsm.Apply(s, index, c)
	}
	for seed := range uint64(20) {
		if o := Run(seed, Seams{Circuits: true, Apply: steal}, nil); strings.Contains(strings.Join(o.Violations, "\n"), "removes circuit") {
			return
		}
	}
	t.Error("no run noticed the planted bug")
}
