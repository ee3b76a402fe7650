package leaderstate

import (
	"slices"
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/scheduler"
)

// syncTenants gives the scheduler the limits of all tenants.
func (t *Term) syncTenants() {
	e := scheduler.TenantsChanged{Own: map[string]scheduler.TenantLimits{}}
	t.cfg.State.View(func(s *fsm.State) {
		limits := func(name string) scheduler.TenantLimits {
			l := s.LimitsOf(name)
			return scheduler.TenantLimits{Weight: int(l.Weight), Jobs: int(l.Jobs), Devices: int(l.Devices)}
		}
		e.Default = limits(fsm.DefaultTenant)
		for _, tenant := range s.TenantSettings() {
			e.Own[tenant.Name] = limits(tenant.Name)
		}
	})
	t.step(e)
}

// syncSubscriptions tells the scheduler if a job that it knows has another tenant, priority or limit on workers by now.
func (t *Term) syncSubscriptions(j *fsm.Job) {
	tenant := tenantOf(j)
	priority, devicesMax := j.UrgencyFor(tenant).Priority, int(j.WorkersMax())
	if v, ok := t.Job(j.ID); ok && (v.Tenant != tenant || v.Priority != priority || v.DevicesMax != devicesMax) {
		t.step(scheduler.JobChanged{ID: scheduler.JobID(j.ID), Tenant: tenant, Priority: priority, DevicesMax: devicesMax})
	}
}

// usageProposals is the state of the proposals of device time. Only one is open at a time, because the state machine
// recognises a repeated batch only if no other batch came in between.
type usageProposals struct {
	dueAt      time.Time
	batchCount uint64
	inFlight   bool
	remaining  []fsm.DeviceTime // what did not fit into the last batch
}

// proposeUsage proposes the tenants' device time when that is due. Time is dropped while the log's version has no usage.
func (t *Term) proposeUsage() {
	u := &t.usage
	if u.inFlight || len(u.remaining) == 0 && t.cfg.Now().Before(u.dueAt) {
		return
	}
	if len(u.remaining) == 0 {
		u.dueAt = t.cfg.Now().Add(usageInterval)
		for _, d := range t.scheduler.TakeDeviceTime() {
			u.remaining = append(u.remaining, fsm.DeviceTime{Tenant: d.Tenant, MS: uint64(d.Time.Milliseconds())})
		}
	}
	c := &fsm.RecordUsage{Times: slices.Clip(u.remaining[:min(len(u.remaining), fsm.MaxUsageTimes)])}
	u.remaining = u.remaining[len(c.Times):]
	t.cfg.State.View(func(s *fsm.State) { u.inFlight = len(c.Times) > 0 && s.CheckLogVersion(c) == nil })
	if u.inFlight {
		u.batchCount++
		c.Batch = t.number<<32 + u.batchCount
		t.propose(c)
	}
}
