package leaderstate

import (
	"slices"
	"time"

	"rpp-node/cluster/state/fsm"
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

// syncSubscriptions updates the scheduler if the tenant, the priority or the device limit of one of its jobs has
// changed. Several tenants can subscribe to the same job, and these values follow from the subscriptions.
func (t *Term) syncSubscriptions(j *fsm.Job) {
	tenant := tenantOf(j)
	priority, devicesMax := j.UrgencyFor(tenant).Priority, int(j.WorkersMax())
	v, ok := t.Job(j.ID)
	if !ok {
		return
	}
	if v.Tenant != tenant || v.Priority != priority || v.DevicesMax != devicesMax {
		t.step(scheduler.JobChanged{ID: scheduler.JobID(j.ID), Tenant: tenant, Priority: priority, DevicesMax: devicesMax})
	}
}

// usageProposals tracks the RecordUsage commands, which record in the Raft log how much device time each tenant has
// used. At most one command is in flight, because the state machine recognises a retried batch only if no other batch
// came in between.
type usageProposals struct {
	collectedAt time.Time        // when device time was last collected from the scheduler
	dueAt       time.Time        // when to collect it again; zero means at once
	inFlight    bool             // a batch is unanswered; ProposeDone clears this
	remaining   []fsm.DeviceTime // collected times that did not fit into the last batch
}

// jobEnded brings the next batch forward. Device time that is not in the log is lost if the leader fails.
func (u *usageProposals) jobEnded() {
	if soon := u.collectedAt.Add(usageIntervalMin); soon.Before(u.dueAt) {
		u.dueAt = soon
	}
}

// FlushUsage makes all device time so far due for the log. UsageFlushed tells when it has arrived there.
func (t *Term) FlushUsage() { t.usage.dueAt = time.Time{} }

// UsageFlushed reports whether the device time until the last call of FlushUsage is in the log.
func (t *Term) UsageFlushed() bool {
	u := &t.usage
	return !u.dueAt.IsZero() && !u.inFlight && len(u.remaining) == 0
}

// proposeUsage proposes the next batch of the tenants' device time, if a batch is due. The batch is dropped if the
// cluster's log version does not have the RecordUsage command yet.
func (t *Term) proposeUsage() {
	u := &t.usage
	if u.inFlight {
		return
	}
	if len(u.remaining) == 0 {
		now := t.cfg.Now()
		if now.Before(u.dueAt) {
			return
		}
		u.collectedAt = now
		u.dueAt = now.Add(usageInterval)
		for _, d := range t.scheduler.TakeDeviceTime() {
			u.remaining = append(u.remaining, fsm.DeviceTime{Tenant: d.Tenant, MS: uint64(d.Time.Milliseconds())})
		}
	}
	c := &fsm.RecordUsage{Times: slices.Clip(u.remaining[:min(len(u.remaining), fsm.MaxUsageTimes)])}
	u.remaining = u.remaining[len(c.Times):]
	t.cfg.State.View(func(s *fsm.State) {
		// The state has every earlier batch. A number from the Raft term could repeat the last batch of a backup.
		c.Batch = s.UsageBatch() + 1
		u.inFlight = len(c.Times) > 0 && s.CheckLogVersion(c) == nil
	})
	if u.inFlight {
		t.propose(c)
	}
}
