package leaderstate

import (
	"errors"
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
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
	if got := r.state.UsageTotals()["t"].DeviceMS; got != 31_000 {
		t.Errorf("%d ms were recorded", got)
	}
	r.wait(time.Minute)
	none(t, take[Propose](r))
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
