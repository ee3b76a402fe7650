package leaderstate

import (
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

func TestReservationKeepsAPlace(t *testing.T) {
	r := newRig(t)
	r.config.TenantJobsMax = 1
	r.elect()
	admit := func(name string) error { return r.Admit(submission("t", name), false) }
	if err := admit("first"); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"first", "second"} {
		wantCode(t, name, admit(name), fault.CodeTenantQuota)
	}
	r.CancelReservation(fsm.JobIDOf([]byte("first")))
	if err := admit("second"); err != nil {
		t.Errorf("after the place was given back: %v", err)
	}
	r.submit("second")
	wantCode(t, "any job", r.CheckQueueLimits("t", scheduler.Consensus), fault.CodeTenantQuota)
	if err := admit("second"); err != nil {
		t.Errorf("a job that is under way: %v", err)
	}
}

func TestRefusalOfAClass(t *testing.T) {
	r := newRig(t)
	r.config.JobsMax = 10
	r.elect()
	for i := range 9 {
		r.submit(string(rune('a' + i)))
	}
	v := r.View()
	wantCode(t, "pruning", v.AdmissionError(scheduler.Pruning), fault.CodeQueueFull)
	if err := v.AdmissionError(scheduler.Consensus); err != nil {
		t.Errorf("the last tenth is for consensus: %v", err)
	}
}

func TestFrugalDemandIsNoRefusal(t *testing.T) {
	r := newRig(t)
	h := hello("a")
	h.Devices[0].MemoryBytes = 100
	r.open("a", "a", h)
	for _, c := range []struct{ normal, frugal, demand, refusals uint64 }{
		{100, 50, 100, 0},
		{101, 100, 100, 0},
		{200, 101, 101, 1},
		{101, 0, 101, 2},
	} {
		job := submission("t", "job")
		job.MemoryBytes = c.normal
		r.FitMemory(job, c.frugal)
		err := r.Admit(job, false)
		if refusals := r.scheduler.View().Counters.Refused; job.MemoryBytes != c.demand || (err == nil) != (c.demand <= 100) || refusals != c.refusals {
			t.Errorf("%+v: the demand is %d, with %d refusals (%v)", c, job.MemoryBytes, refusals, err)
		}
	}
}

func TestNewLeaderAwaitsOnlyMembersForAHeavyJob(t *testing.T) {
	r := newRig(t)
	for _, name := range []string{"a", "b", "c"} {
		r.commit(&fsm.RemoveMember{NodeID: idOf(name)})
	}
	heavy := submission("t", "heavy")
	heavy.SplitProfile.WireBytes = 2 << 30
	wantCode(t, "without a worker", r.Admit(heavy, false), fault.CodeNoDevice)
	r.enrol("d", "d")
	if err := r.Admit(heavy, false); err != nil {
		t.Errorf("while a worker reconnects: %v", err)
	}
}
