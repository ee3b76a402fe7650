package console

import (
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

func TestOnlyADeviceThatCouldWorkIsIdle(t *testing.T) {
	led := &rppv1.StatusResponse{Queue: &rppv1.Queue{Classes: []*rppv1.ClassQueue{{}}}}
	for _, c := range []struct {
		status *rppv1.StatusResponse
		member *rppv1.Member
		device *rppv1.Device
		want   string
	}{
		{led, &rppv1.Member{Liveness: "alive"}, &rppv1.Device{}, "idle"},
		{led, &rppv1.Member{Liveness: "alive", Draining: true}, &rppv1.Device{Load: 1}, "running"},
		{led, &rppv1.Member{Liveness: "alive", Draining: true}, &rppv1.Device{}, "drained"},
		{led, &rppv1.Member{Liveness: "alive", Quarantined: true}, &rppv1.Device{}, "quarantined"},
		{led, &rppv1.Member{Liveness: "alive"}, &rppv1.Device{Standing: "silent"}, "silent"},
		{led, &rppv1.Member{Liveness: "suspect"}, &rppv1.Device{}, "unknown"},
		{led, &rppv1.Member{Liveness: "dead"}, &rppv1.Device{Load: 1}, "offline"},
		{&rppv1.StatusResponse{}, &rppv1.Member{Liveness: "alive"}, &rppv1.Device{}, "unknown"},
	} {
		if got := deviceState(c.status, c.member, c.device); got != c.want {
			t.Errorf("%v of %v: %s, want %s", c.device, c.member, got, c.want)
		}
	}
}

func TestUpdateHasTimesAndFacts(t *testing.T) {
	u := updateOf(&rppv1.StatusResponse{
		Findings: []*rppv1.HealthFinding{{Level: "degraded", Reason: "b is dead", SinceMs: 5}},
		Members: []*rppv1.Member{
			{Name: "a", Liveness: "alive", SeenMs: 9, ApiAddress: "a:7400", Version: "1.0", DiskFreeBytes: 123_456_789},
			{Name: "b", Liveness: "dead", SeenMs: 5},
		},
		Capacity: &rppv1.Capacity{Workers: []*rppv1.WorkerCapacity{{Name: "a"}, {Name: "b"}}},
	}, nil)
	a, b := u.Changed[0], u.Changed[1]
	if u.Findings[0].SinceMs != 5 || a.Address != "a:7400" || a.Version != "1.0" || a.DiskFreeBytes != 123e6 || a.SeenMs != 0 || !a.Measured || b.SeenMs != 5 || b.Measured {
		t.Error(u)
	}
}

func TestEveryAbsentNodeIsNamed(t *testing.T) {
	u := updateOf(&rppv1.StatusResponse{
		Queue:    &rppv1.Queue{Classes: []*rppv1.ClassQueue{{}}},
		Findings: []*rppv1.HealthFinding{{Subject: "w2", Reason: "w2 is dead"}},
		Members:  []*rppv1.Member{{Name: "w1", Liveness: alive}, {Name: "w2", Liveness: "dead"}, {Name: "w3", Liveness: "left"}},
	}, nil)
	if len(u.Findings) != 2 || u.Findings[1].Reason != "w3 has shut down" {
		t.Errorf("findings %v, want one for w2 and one for w3", u.Findings)
	}
}

func TestKeyThatFailedToLoadIsNotReady(t *testing.T) {
	u := updateOf(&rppv1.StatusResponse{
		Members: []*rppv1.Member{{Name: "w1"}, {Name: "w2"}},
		Keys:    []*rppv1.KeyCoverage{{Family: "state", Nodes: map[string]string{"w1": "ready", "w2": "ready"}, Loads: []*rppv1.KeyLoad{{Node: "w2", State: "failed"}}}},
	}, []string{"state"})
	if first, second := u.Changed[0].Keys[0], u.Changed[1].Keys[0]; first != "ready" || second != "failed" {
		t.Errorf("keys are %s and %s, want ready and failed", first, second)
	}
}

func TestNodeHasItsResourcesAndFindings(t *testing.T) {
	report := &rppv1.ProverReport{ResidentBytes: 123_456}
	u := updateOf(&rppv1.StatusResponse{
		Findings: []*rppv1.HealthFinding{{Subject: "w1/0"}, {Subject: "pruning"}},
		Members: []*rppv1.Member{
			{Name: "w1", Liveness: alive, Prover: report, Machine: &rppv1.Machine{Cores: []byte{0xff, 0x05}}, Devices: []*rppv1.Device{{MemoryBytes: 1 << 30}}},
			{Name: "w2", Liveness: "dead", Prover: report},
		},
	}, nil)
	if n := u.Changed[0]; n.Cores != 10 || n.ResidentBytes != 123e3 || n.Devices[0].MemoryBytes != 1<<30 {
		t.Errorf("w1 is %v", n)
	}
	if u.Changed[1].ResidentBytes != 0 {
		t.Error("the last report of a dead node counts as its memory in use")
	}
	if u.Findings[0].Node != "w1" || u.Findings[1].Node != "" {
		t.Errorf("findings %v, want only the first to belong to w1", u.Findings)
	}
}

func TestWorkerWithoutAUsableDeviceIsQuarantined(t *testing.T) {
	u := updateOf(&rppv1.StatusResponse{Members: []*rppv1.Member{
		{Name: "w1", Role: "worker", Health: "healthy", Devices: []*rppv1.Device{{Quarantined: true}}},
		{Name: "w2", Role: "worker", Health: "healthy", Devices: []*rppv1.Device{{Quarantined: true}, {}}},
		{Name: "w3", Role: "worker", Health: "healthy"},
	}}, nil)
	for i, want := range []string{"quarantined", "healthy", "healthy"} {
		if n := u.Changed[i]; n.State != want {
			t.Errorf("%s is %s, want %s", n.Name, n.State, want)
		}
	}
}
