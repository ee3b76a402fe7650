package health

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/scheduler"
)

// leaderStatus is the status of a cluster of three voters and one worker in which all is well.
func leaderStatus(now time.Time) *rppv1.StatusResponse {
	s := &rppv1.StatusResponse{Leader: "v1", Queue: &rppv1.Queue{}, Admission: &rppv1.Admission{Families: []string{"state", "pruning"}}}
	for _, name := range []string{"v1", "v2", "v3"} {
		s.Members = append(s.Members, &rppv1.Member{Name: name, Role: "voter", RaftState: "follower", Liveness: "alive", SeenMs: now.UnixMilli()})
	}
	s.Members = append(s.Members, &rppv1.Member{Name: "w", Role: "worker", Liveness: "alive", SeenMs: now.UnixMilli(), Devices: []*rppv1.Device{{Name: "w/0"}}})
	return s
}

func closeFor(s *rppv1.StatusResponse, code fault.Code, families ...string) {
	s.Admission.Closed = append(s.Admission.Closed, &rppv1.Refusal{Code: string(code), Reason: "because", Families: families})
}

func reports(m *rppv1.Member, cause Cause) {
	SetMember(m, Health{Findings: []Finding{{Level: Degraded, Cause: cause, Reason: "because"}}}.Report())
}

func TestLevelFollowsWhatIsRefused(t *testing.T) {
	type status = *rppv1.StatusResponse
	now := newClock().at
	for _, c := range []struct {
		name   string
		change func(status)
		level  Level
		cause  Cause  // of the first finding
		reason string // a part of its reason
	}{
		{"one family frozen", func(s status) { s.Frozen = []string{"state"} }, Degraded, FamilyFrozen, "state is frozen"},
		{"all families frozen", func(s status) { s.Frozen = []string{"state", "pruning"} }, Unhealthy, FamilyFrozen, "is frozen"},
		{"one class full", func(s status) { closeFor(s, fault.CodeQueueFull, "pruning") }, Degraded, Overloaded, "jobs of pruning are refused"},
		{"one full, the other frozen", func(s status) {
			closeFor(s, fault.CodeQueueFull, "pruning")
			s.Frozen = []string{"state"}
		}, Unhealthy, Overloaded, "jobs of pruning"},
		{"drained", func(s status) {
			closeFor(s, fault.CodeNoDevice, "state", "pruning")
			s.Members[3].Draining = true
		}, Unhealthy, NoDevice, "all jobs are refused: w is drained"},
		{"quarantined", func(s status) {
			closeFor(s, fault.CodeNoDevice, "state", "pruning")
			s.Members[3].Devices[0].Quarantined = true
		}, Unhealthy, NoDevice, "all jobs are refused: w/0 is quarantined"},
		{"a new leader still accepts", func(s status) { s.Members[3].Devices[0].Quarantined = true }, Degraded, NoDevice, "jobs wait"},
		{"stranded", func(s status) { s.Queue.Stranded, s.Queue.StrandedReason = 2, "900 MiB" }, Degraded, JobsStranded, "2 of the accepted jobs: 900 MiB"},
		{"workers cannot connect", func(s status) { s.Members[3].UnreachableWorkers = []string{"x", "y"} }, Degraded, WorkerLink, "w cannot connect to x, y"},
		{"silent", func(s status) { s.Members[3].Devices[0].Standing = "silent" }, Degraded, NoDevice, "w/0 (silent)"},
		{"the leader's disk", func(s status) { closeFor(s, fault.CodeDiskFull, "state", "pruning") }, Unhealthy, DiskFull, "all jobs are refused"},
		{"one follower's disk", func(s status) { reports(s.Members[1], DiskFull) }, Degraded, DiskFull, "v2 is degraded"},
		{"both followers' disks", func(s status) { reports(s.Members[1], DiskFull); reports(s.Members[2], DiskFull) }, Unhealthy, DiskFull, "full on v2, v3"},
		{"no GPU", func(s status) { reports(s.Members[3], GPUMissing) }, Degraded, GPUMissing, "w is degraded"},
		{"a cause of a later release", func(s status) { reports(s.Members[3], "new") }, Degraded, NodeFault, "w is degraded"},
	} {
		s := leaderStatus(now)
		c.change(s)
		Assess(s, now)
		h, err := OfStatus(s)
		if err != nil || h.Level != c.level || len(h.Findings) == 0 {
			t.Errorf("%s: %+v, %v; want %s", c.name, h, err, c.level)
			continue
		}
		if f := h.Findings[0]; f.Cause != c.cause || !strings.Contains(f.Reason, c.reason) || f.Remedy == "" || f.Since != now.UnixMilli() {
			t.Errorf("%s: %+v, want %s with %q, a remedy and a time", c.name, f, c.cause, c.reason)
		}
	}
}

func TestWorkerThatLeftIsNoProblem(t *testing.T) {
	now := newClock().at
	s := leaderStatus(now)
	s.Members = append(s.Members, &rppv1.Member{Name: "spot", Role: "worker", Liveness: "left", Draining: true, Health: "unhealthy", KeysWanted: 5})
	if Assess(s, now); s.Health != "healthy" || len(s.Findings) > 0 || s.Members[4].Health != "" {
		t.Errorf("%s, %v; the worker is %q", s.Health, s.Findings, s.Members[4].Health)
	}
}

func TestLostFleetIsAbridged(t *testing.T) {
	now := newClock().at
	s := leaderStatus(now)
	for i := range 2000 {
		s.Members = append(s.Members, &rppv1.Member{Name: fmt.Sprint("spot-", i), Role: "worker", Liveness: "dead"})
	}
	if Assess(s, now); len(s.Findings) != listedMax+1 || !strings.HasPrefix(s.Reasons[listedMax], fmt.Sprint(2000-listedMax, " more")) {
		t.Errorf("%d findings, the last %q", len(s.Findings), s.Reasons[len(s.Reasons)-1])
	}
}

func TestProblemKeepsItsTimeAcrossLeaders(t *testing.T) {
	began := newClock().at
	since := func(m *Monitor, after time.Duration, drained bool) int64 {
		s := leaderStatus(began.Add(after))
		s.Members[3].Draining = drained
		if m.Assess(s, began.Add(after)); !drained {
			return 0
		}
		return s.Findings[0].SinceMs - began.UnixMilli()
	}
	var first, second Monitor
	if a, b := since(&first, 0, true), since(&first, time.Minute, true); a != 0 || b != 0 {
		t.Errorf("since %d and %d ms after the start", a, b)
	}
	h, _ := first.Cluster()
	second.Adopt(Messages(h.Findings), began)
	if got := since(&second, 2*time.Minute, true); got != 0 {
		t.Errorf("the next leader says %d ms after the start", got)
	}
	since(&second, 3*time.Minute, false)
	if got := since(&second, 4*time.Minute, true); got != (4 * time.Minute).Milliseconds() {
		t.Errorf("a problem that came back began %d ms after the start", got)
	}
}

func TestOnlyTheClustersRefusalsCount(t *testing.T) {
	now := newClock().at
	assess := func(m *Monitor, at time.Time, change func(*rppv1.StatusResponse)) *rppv1.StatusResponse {
		s := leaderStatus(at)
		if change != nil {
			change(s)
		}
		m.Assess(s, at)
		return s
	}
	var m Monitor
	for _, code := range []fault.Code{
		fault.CodeField, fault.CodeTooBig, fault.CodeFamily, fault.CodeWitness, fault.CodeChain, fault.CodeFloor, fault.CodeIdemKey, fault.CodeLink,
		fault.CodeTenantQuota, fault.CodeIntakeClosed, fault.CodeQuarantined, fault.CodeDenied,
	} {
		m.Refused(fault.New(code, "x"), now)
	}
	m.Refused(fault.New(fault.CodeNoDevice, "%w", scheduler.ErrOversized), now)
	m.Refused(context.Canceled, now)
	m.Refused(nil, now)
	if s := assess(&m, now, nil); s.Health != "healthy" || s.Queue.Refused != 0 {
		t.Fatalf("after a tenant's mistakes: %s %q, %d refused", s.Health, s.Reasons, s.Queue.Refused)
	}

	m.Refused(fault.New(fault.CodeNoDevice, "no device has the memory"), now)
	m.Refused(errors.New("a private detail"), now)
	s := assess(&m, now.Add(refusalSpan), nil)
	if all := strings.Join(s.Reasons, "\n"); s.Health != "degraded" || !strings.Contains(all, "the memory") || strings.Contains(all, "private") {
		t.Errorf("after two refusals: %s %q", s.Health, s.Reasons)
	}
	later := now.Add(refusalSpan + time.Second)
	if s := assess(&m, later, nil); s.Health != "healthy" || s.Queue.Refused != 2 {
		t.Errorf("later: %s %q, %d refused", s.Health, s.Reasons, s.Queue.Refused)
	}

	assess(&m, later, func(s *rppv1.StatusResponse) { closeFor(s, fault.CodeNoDevice, "state", "pruning") })
	m.Refused(fault.New(fault.CodeNoDevice, "x"), later)
	m.Refused(fault.New(fault.CodeFrozen, "x"), later)
	if s := assess(&m, later, nil); s.Health != "healthy" || s.Queue.Refused != 4 {
		t.Errorf("after the conditions have ended: %s %q, %d refused", s.Health, s.Reasons, s.Queue.Refused)
	}
}

// Probes keep a voter in service while the cluster has no worker, and its page tells both.
func TestVoterStaysReadyWithoutWorkers(t *testing.T) {
	f := newFixture(asOperator)
	s := leaderStatus(f.at)
	closeFor(s, fault.CodeNoDevice, "state", "pruning")
	f.monitor.Assess(s, f.at)
	h := pages{Sources: Sources{Now: f.now, Monitor: f.monitor, Tracker: f.tracker, Node: f.station}}.judge()
	if h.Level != Healthy || h.Cluster == nil || h.Cluster.Level != Unhealthy || !slices.Equal(h.Cluster.Reasons, s.Reasons) {
		t.Errorf("%+v, the cluster %+v", h, h.Cluster)
	}
	for _, path := range []string{"/health", "/health/ready"} {
		if code, body := f.get(path); code != 200 {
			t.Errorf("%s: %d %s", path, code, body)
		}
	}
}

func TestReportIsShortAndPrintable(t *testing.T) {
	h := Health{Findings: slices.Repeat([]Finding{{Reason: "a\n\x1b" + strings.Repeat("ü", messageBytesMax)}}, 2*reportedMax)}
	list := h.Report()
	if r := list[0].Reason; len(list) != reportedMax || len(r) > messageBytesMax || !strings.HasPrefix(r, "a  ü") {
		t.Errorf("%d findings, the first of %d bytes: %.10q", len(list), len(r), r)
	}
}

func TestRemedyNamesTheSlowDiskWhileAMajorityRuns(t *testing.T) {
	now := newClock().at
	for reachable, blamesDisk := range map[uint32]bool{3: true, 1: false} {
		s := leaderStatus(now)
		s.Quorum = &rppv1.Quorum{Voters: 3, Reachable: reachable}
		s.Admission.Recent = []*rppv1.Refusal{{Code: string(fault.CodeNoQuorum), Count: 1}}
		reports(s.Members[0], DiskSlow)
		reports(s.Members[1], NotReady)
		Assess(s, now)
		for _, cause := range []Cause{RecentRefusals, NotReady} {
			findings := FromMessages(s.Findings)
			f := findings[slices.IndexFunc(findings, func(f Finding) bool { return f.Cause == cause })]
			if strings.Contains(f.Remedy, DiskSlow.remedy("v1")) != blamesDisk || strings.Contains(f.Remedy, "majority") == blamesDisk {
				t.Errorf("%s with %d reachable voters: %s", cause, reachable, f.Remedy)
			}
		}
	}
}
