package scheduler

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// A tenant is the account that owns a job. This file keeps each tenant's limits, and counts the jobs, reservations
// (jobs that are admitted but not yet accepted) and devices to which those limits apply.

// TenantLimits are an operator's settings for a tenant. A zero field is not set.
type TenantLimits struct {
	Weight  int // of its share of device time; 1 if not set
	Jobs    int // unfinished at a time; Config.TenantJobsMax if not set
	Devices int // in use at a time
}

// fairness is the policy that applies the tenants' limits, and shares device time by their weights (fair_queueing.go). It also
// decides which waiting job goes first (order.go).
//
// It owns the fields tenant.limits, tenant.fairShare, job.tenant, job.promoted, lease.prepaid and lease.used. These
// invariants hold after each step:
//
//   - A tenant is in tenants if and only if it has a job or a reservation, and totalWeight is the sum of their weights.
//   - A tenant's devices and prepaid times are sums over its live leases.
//   - debts has at most debtsMax entries, and no entry for a member of tenants.
type fairness struct {
	s           *Scheduler
	settings    TenantsChanged
	tenants     map[string]*tenant
	totalWeight int
	baseline    fairShare // the virtual times (for all work, and for consensus jobs) at which a newly active tenant starts
	// debts keeps the fairShare of tenants that had used more than their share when their last job ended.
	debts      map[string]fairShare
	deviceTime map[string]time.Duration // used by each tenant since the last call of TakeDeviceTime
}

func newFairness(s *Scheduler) fairness {
	return fairness{s: s, tenants: map[string]*tenant{}, debts: map[string]fairShare{}, deviceTime: map[string]time.Duration{}}
}

// tenant is the scheduler's state of one tenant. It exists while the tenant has jobs or reservations.
type tenant struct {
	name                       string
	limits                     TenantLimits
	jobCount, reservationCount int
	consensusJobs              int // how many of its jobs have the most urgent class, Consensus
	parkedAggregationJobs      int // how many of its jobs in aggregations (trees of proofs) are parked: no device can take them
	queues                     [classCount]*tenantQueue
	reservedCells              map[workKey]uint64 // the trace cells (a measure of work) of its reservations
	devices                    map[*device]int    // the number of its live leases by device, without zero entries
	// prepaid is the device time that its leases were charged in advance and have not used yet. consensusPrepaid is the
	// part of that time that belongs to consensus jobs.
	prepaid, consensusPrepaid time.Duration
	fairShare
}

// ensureTenant finds or adds a tenant.
func (p *fairness) ensureTenant(name string) *tenant {
	t := p.tenants[name]
	if t == nil {
		t = &tenant{name: name, limits: p.limitsOf(name), fairShare: p.debts[name], reservedCells: map[workKey]uint64{}, devices: map[*device]int{}}
		delete(p.debts, name)
		p.tenants[name] = t
		p.totalWeight += t.limits.Weight
	}
	return t
}

// removeTenantIfUnused forgets a tenant that has neither jobs nor reservations.
func (p *fairness) removeTenantIfUnused(t *tenant) {
	if t.jobCount == 0 && t.reservationCount == 0 {
		delete(p.tenants, t.name)
		p.totalWeight -= t.limits.Weight
		p.rememberDebt(t)
	}
}

// limitsOf returns the limits that apply to a tenant. Only Devices can be zero.
func (p *fairness) limitsOf(name string) TenantLimits {
	l, own := p.settings.Own[name]
	if !own {
		l = p.settings.Default
	}
	return TenantLimits{Weight: max(l.Weight, 1), Jobs: cmp.Or(l.Jobs, p.s.config.TenantJobsMax), Devices: l.Devices}
}

// handleTenantsChanged applies new settings. A tenant above a new limit keeps its jobs and leases.
func (p *fairness) handleTenantsChanged(e TenantsChanged) {
	p.settings = e
	p.totalWeight = 0
	for _, t := range p.tenants { // a sum: any order
		t.limits = p.limitsOf(t.name)
		p.totalWeight += t.limits.Weight
	}
}

// mayUse reports whether the tenant's limit on devices allows it a lease on the device.
func (t *tenant) mayUse(d *device) bool { return t.remainingDevices() > 0 || t.devices[d] > 0 }

// mayUseAll reports whether the tenant's limit allows it these devices in addition to those that it already uses.
func (t *tenant) mayUseAll(devices []*device) bool {
	further := 0
	for _, d := range devices {
		if t.devices[d] == 0 {
			further++
		}
	}
	return further <= t.remainingDevices()
}

// remainingDevices is how many further devices the tenant may use. Without a limit, it counts from the size of the
// largest possible cluster. It is negative if the limit was lowered below the present use.
func (t *tenant) remainingDevices() int {
	return cmp.Or(t.limits.Devices, workersMax*devicesPerWorkerMax) - len(t.devices)
}

// countLease adds n to the tenant's leases on the device: 1 when a lease begins, and -1 when it ends.
func (t *tenant) countLease(d *device, n int) {
	t.devices[d] += n
	if t.devices[d] == 0 {
		delete(t.devices, d)
	}
}

// addJob makes the job count against its tenant.
func (p *fairness) addJob(j *job) {
	j.tenant = p.ensureTenant(j.Tenant)
	p.countJob(j, 1)
}

// removeJob undoes addJob.
func (p *fairness) removeJob(j *job) {
	p.countJob(j, -1)
	p.removeTenantIfUnused(j.tenant)
}

// countJob adds the job and its live leases to its tenant's counts if n is 1, or removes them if n is -1.
func (p *fairness) countJob(j *job, n int) {
	j.tenant.jobCount += n
	if j.Class == Consensus {
		j.tenant.consensusJobs += n
	}
	if j.parked && j.Level&LevelAggregates != 0 {
		j.tenant.parkedAggregationJobs += n
	}
	for _, l := range slices.Concat(j.leases, j.groupState.helpers) {
		if !l.isCancelled() {
			j.tenant.countLease(l.device, n)
		}
	}
}

// handleJobChanged gives a job another tenant, priority or limit on devices. Its leases continue.
func (p *fairness) handleJobChanged(e JobChanged) {
	j := p.s.jobs[e.ID]
	if j == nil {
		return
	}
	defer p.s.cohorts.update(j)
	j.DevicesMax = e.DevicesMax
	if j.queued {
		j.queuePosition.flow.mixed = true
	}
	if j.Tenant == e.Tenant && j.Priority == e.Priority {
		return
	}
	// The tenant and the priority determine the job's place in the queue, so it must leave the queue before they
	// change.
	queued := j.queued
	p.s.dequeue(j)
	j.Priority = e.Priority
	if j.Tenant != e.Tenant {
		// The old tenant pays for the device time so far, and gets back the rest of its advance payment.
		for _, l := range slices.Concat(j.leases, j.groupState.helpers) {
			p.meterDevice(l.device)
			p.refund(l)
			l.used = 0
		}
		p.removeJob(j)
		j.Tenant = e.Tenant
		p.addJob(j)
	}
	if queued {
		p.s.enqueue(j, j.decision)
	}
}

// TenantView is a snapshot of one tenant's use of the cluster.
type TenantView struct {
	Name string
	// Queued counts its jobs in JobQueued, Running those in JobLeased, and Devices the devices of its live leases.
	Queued, Running, Devices int
}

// view lists the tenants that have jobs or reservations, by name.
func (p *fairness) view() []TenantView {
	list := make([]TenantView, 0, len(p.tenants))
	indexOf := make(map[*tenant]int, len(p.tenants))
	for i, name := range slices.Sorted(maps.Keys(p.tenants)) {
		t := p.tenants[name]
		list = append(list, TenantView{Name: name, Devices: len(t.devices)})
		indexOf[t] = i
	}
	for j, totals := range p.s.cohorts.representatives() { // sums: any order
		switch j.state {
		case JobQueued:
			list[indexOf[j.tenant]].Queued += totals.count
		case JobLeased:
			list[indexOf[j.tenant]].Running += totals.count
		}
	}
	return list
}
