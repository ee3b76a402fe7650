package leaderstate

import (
	"errors"
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

func (r *rig) finalise() {
	for _, m := range r.state.Members() {
		r.commit(&fsm.AnnounceVersion{NodeID: m.ID, CommandVersion: fsm.TenantsVersion})
	}
	r.commit(&fsm.Finalise{Version: fsm.TenantsVersion})
}

func TestSchedulerFollowsTheLimitsOfTenants(t *testing.T) {
	r := newRig(t)
	r.finalise()
	r.commit(&fsm.SetTenant{Name: fsm.DefaultTenant, TenantLimits: fsm.TenantLimits{Jobs: 1}})
	r.submit("job")
	wantCode(t, "the default", r.CheckQueueLimits("t", scheduler.State), fault.CodeTenantQuota)
	r.elect()
	wantCode(t, "after an election", r.CheckQueueLimits("t", scheduler.State), fault.CodeTenantQuota)
	r.commit(&fsm.SetTenant{Name: "t", TenantLimits: fsm.TenantLimits{Jobs: 2}})
	if err := r.CheckQueueLimits("t", scheduler.State); err != nil {
		t.Errorf("with a limit of its own: %v", err)
	}
}

func TestSharedJobPassesToTheNextTenant(t *testing.T) {
	r := newRig(t)
	r.finalise()
	s := r.join("a")
	id, other := r.submit("job"), submission("u", "job")
	other.Priority = 7
	r.commit(other)
	r.commit(cancellation("job"))
	if v, _ := r.Job(id); v.Tenant != "u" || v.Priority != 7 || v.State != scheduler.JobLeased {
		t.Errorf("%+v", v)
	}
	none(t, sent(r, s, (*internalv1.LeaderMessage).GetRevoke))
}

func TestDeviceTimeIsProposedWhileAPartRuns(t *testing.T) {
	r, s, g := running(t)
	run := func(seconds int) {
		for range seconds {
			r.wait(time.Second)
			r.say(s, heartbeatMessage(&internalv1.Heartbeat{Devices: []*internalv1.DeviceState{{Name: g.Device, Running: g.Fence}}}))
		}
	}
	run(11)
	none(t, take[Propose](r))
	r.finalise()
	run(10)
	_, first := proposal[*fsm.RecordUsage](r)
	r.commit(first.Command)
	r.ProposeDone(first, errors.New("the answer is lost"))
	run(20)
	_, again := proposal[*fsm.RecordUsage](r)
	r.commit(again.Command)
	r.ProposeDone(again, nil)
	r.commit(cancellation("job"))
	r.wait(time.Second)
	_, last := proposal[*fsm.RecordUsage](r)
	r.commit(last.Command)
	r.ProposeDone(last, nil)
	if got := r.state.UsageTotals()["t"].DeviceMS; got != 30_000 {
		t.Errorf("%d ms were recorded", got)
	}
	r.wait(time.Minute)
	none(t, take[Propose](r))
}

// billed is a rig with a running job, whose leader gets an input twice a second. Its owner therefore never calls Tick.
type billed struct {
	*rig
	session *Session
	grant   *internalv1.Grant
}

func newBilled(t *testing.T) billed {
	r := newRig(t)
	r.finalise()
	s := r.join("a")
	r.submit("job")
	return billed{r, s, r.granted(s)}
}

// run lets time pass, and returns the number of batches that were committed.
func (b billed) run(d time.Duration) (batches int) {
	for end := b.clock.Add(d); b.clock.Before(end); {
		b.clock = b.clock.Add(time.Second / 2)
		b.say(b.session, heartbeatMessage(&internalv1.Heartbeat{Devices: []*internalv1.DeviceState{{Name: b.grant.Device, Running: b.grant.Fence}}}))
		batches += b.commitProposals()
	}
	return batches
}

func (b billed) commitProposals() int {
	list := take[Propose](b.rig)
	for _, p := range list {
		b.commit(p.Command)
		b.ProposeDone(p, nil)
	}
	return len(list)
}

func (b billed) wantRecorded(ms uint64) {
	b.t.Helper()
	if got := b.state.UsageTotals()["t"].DeviceMS; got != ms {
		b.t.Errorf("%d ms are in the log, want %d", got, ms)
	}
}

func TestFrequentInputsDoNotDelayDeviceTime(t *testing.T) {
	b := newBilled(t)
	if batches := b.run(30 * time.Second); batches != 3 {
		t.Errorf("%d batches in 30 seconds, want 3", batches)
	}
	b.wantRecorded(30_000)
}

func TestDeviceTimeIsRecordedWhenAJobEnds(t *testing.T) {
	b := newBilled(t)
	b.run(3 * time.Second)
	b.commit(cancellation("job"))
	b.commitProposals()
	b.wantRecorded(3000)
}

func TestFlushRecordsTheDeviceTimeOfARunningJob(t *testing.T) {
	b := newBilled(t)
	b.run(3 * time.Second)
	b.FlushUsage()
	early := b.UsageFlushed()
	b.commitProposals()
	if early || !b.UsageFlushed() {
		t.Errorf("flushed before the commit: %v; after it: %v", early, b.UsageFlushed())
	}
	b.wantRecorded(3000)
}

// A recovered cluster counts its terms anew, but has the last batch of its backup.
func TestFirstBatchAfterARecoveryCounts(t *testing.T) {
	b := newBilled(t)
	b.commit(&fsm.RecordUsage{Batch: b.number<<32 + 1, Times: []fsm.DeviceTime{{Tenant: "t", MS: 7}}})
	b.run(10 * time.Second)
	b.wantRecorded(10_007)
}

func TestOversizedJobIsItsTenantsProblem(t *testing.T) {
	r := newRig(t)
	r.wait(time.Minute)
	job := submission("t", "job")
	job.MemoryBytes = 101
	if err := r.Admit(job, false); !fault.Is(err, fault.CodeNoDevice) || errors.Is(err, scheduler.ErrOversized) {
		t.Errorf("without any device: %v", err)
	}
	h := hello("a")
	h.Devices[0].MemoryBytes = 100
	r.open("a", "a", h)
	if err := r.Admit(job, false); !fault.Is(err, fault.CodeNoDevice) || !errors.Is(err, scheduler.ErrOversized) {
		t.Errorf("with a small device: %v", err)
	}
}
