package scheduler

import (
	"strings"
	"testing"
)

// What people read of a job names its family, not the class that it shares with another.
func TestDecisionsNameTheFamily(t *testing.T) {
	j := Job{RateKey: "uptime/hour/production/poseidon2", Class: Pruning}
	s := New(DefaultConfig(), 1, start)
	j.ID, j.Tenant, j.Cells, j.MemoryBytes = named("a"), "t", 1000, 1
	s.Step(start, JobAccepted{Job: j})
	if v, _ := s.Job(j.ID); !strings.Contains(v.Decision, "no worker is connected") {
		t.Errorf("without a worker: %q", v.Decision)
	}
	s.Step(start, newLive(t, 1).workers["a"].hello)
	if v, ok := s.Job(j.ID); !ok || !strings.Contains(v.Decision, "uptime") || strings.Contains(v.Decision, "pruning") {
		t.Errorf("%t, %q", ok, v.Decision)
	}
}

func TestDecisionsCallATenantsCircuitAUserCircuit(t *testing.T) {
	s := New(DefaultConfig(), 1, start)
	j := Job{ID: named("a"), Tenant: "t", RateKey: "registered/babybear/poseidon2", Class: Transaction, Cells: 1000, MemoryBytes: 1}
	s.Step(start, JobAccepted{Job: j})
	s.Step(start, newLive(t, 1).workers["a"].hello)
	if v, _ := s.Job(j.ID); !strings.Contains(v.Decision, "user circuit") {
		t.Errorf("the decision is %q", v.Decision)
	}
}
