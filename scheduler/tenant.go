package scheduler

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// TenantLimits are an operator's settings for a tenant. A zero field is not set.
type TenantLimits struct {
	Weight  int // of its share of device time; 1 if not set
	Jobs    int // unfinished at a time; Config.TenantJobsMax if not set
	Devices int // in use at a time
}

// tenant is kept while it has jobs or reservations.
type tenant struct {
	name           string
	limits         TenantLimits
	jobs, reserved int
	consensusJobs  int // a part of jobs
	parkedNodes    int // of aggregations
	lanes          [classCount]*lane
	coming         map[workKey]uint64 // the cells of its reservations
	devices        map[*device]int    // its live leases on each device that has some
	// prepaid is the sum over its leases, and consensusPrepaid over those of its consensus jobs.
	prepaid, consensusPrepaid time.Duration
	turns
}

func (s *Scheduler) tenant(name string) *tenant {
	t := s.tenants[name]
	if t == nil {
		t = &tenant{name: name, limits: s.limitsOf(name), turns: s.debts[name], coming: map[workKey]uint64{}, devices: map[*device]int{}}
		delete(s.debts, name)
		s.tenants[name] = t
		s.weights += t.limits.Weight
	}
	return t
}

func (s *Scheduler) releaseTenant(t *tenant) {
	if t.jobs == 0 && t.reserved == 0 {
		delete(s.tenants, t.name)
		s.weights -= t.limits.Weight
		s.keepDebt(t)
	}
}

// limitsOf returns the limits that apply to a tenant. Only Devices can be zero.
func (s *Scheduler) limitsOf(name string) TenantLimits {
	l, own := s.settings.Own[name]
	if !own {
		l = s.settings.Default
	}
	return TenantLimits{Weight: max(l.Weight, 1), Jobs: cmp.Or(l.Jobs, s.config.TenantJobsMax), Devices: l.Devices}
}

// tenantsChanged applies new settings. A tenant above a new limit keeps its jobs and leases.
func (s *Scheduler) tenantsChanged(e TenantsChanged) {
	s.settings, s.weights = e, 0
	for _, t := range s.tenants { // a sum: any order
		t.limits = s.limitsOf(t.name)
		s.weights += t.limits.Weight
	}
}

// mayUse tells whether the tenant's limit on devices allows it a lease on the device.
func (t *tenant) mayUse(d *device) bool { return t.spareDevices() > 0 || t.devices[d] > 0 }

// mayUseAll tells whether the limit allows the tenant these devices beside the others that it has.
func (t *tenant) mayUseAll(devices []*device) bool {
	further := 0
	for _, d := range devices {
		if t.devices[d] == 0 {
			further++
		}
	}
	return further <= t.spareDevices()
}

// spareDevices is how many further devices the tenant may use.
func (t *tenant) spareDevices() int {
	return cmp.Or(t.limits.Devices, workersMax*devicesPerWorkerMax) - len(t.devices)
}

// hold counts a live lease on the device, or with -1 its end.
func (t *tenant) hold(d *device, n int) {
	if t.devices[d] += n; t.devices[d] == 0 {
		delete(t.devices, d)
	}
}

// own makes the job count against the tenant that it names.
func (s *Scheduler) own(j *job) {
	j.owner = s.tenant(j.Tenant)
	key := specKey{j.Tenant, j.Spec}
	s.specs[key] = append(s.specs[key], j)
	s.countJob(j, 1)
}

// disown undoes own.
func (s *Scheduler) disown(j *job) {
	key := specKey{j.Tenant, j.Spec}
	if s.specs[key] = slices.DeleteFunc(s.specs[key], func(x *job) bool { return x == j }); len(s.specs[key]) == 0 {
		delete(s.specs, key)
	}
	s.countJob(j, -1)
	s.releaseTenant(j.owner)
}

func (s *Scheduler) countJob(j *job, n int) {
	j.owner.jobs += n
	if j.Class == Consensus {
		j.owner.consensusJobs += n
	}
	if j.parked && j.Level&LevelAggregates != 0 {
		j.owner.parkedNodes += n
	}
	for _, l := range slices.Concat(j.leases, j.helpers) {
		if !l.over {
			j.owner.hold(l.device, n)
		}
	}
}

// jobChanged gives a job another tenant or priority. Its leases continue.
func (s *Scheduler) jobChanged(e JobChanged) {
	j := s.jobs[e.ID]
	if j == nil {
		return
	}
	if j.DevicesMax = e.DevicesMax; j.Tenant == e.Tenant && j.Priority == e.Priority {
		return
	}
	queued := j.queued
	s.dequeue(j)
	if j.Priority = e.Priority; j.Tenant != e.Tenant {
		for _, l := range slices.Concat(j.leases, j.helpers) {
			s.meter(l.device)
			s.refund(l)
			l.used = 0
		}
		s.disown(j)
		j.Tenant = e.Tenant
		s.own(j)
	}
	if queued {
		s.enqueue(j, j.decision)
	}
}

// TenantView is what a tenant has in the scheduler.
type TenantView struct {
	Name string
	// Queued counts its jobs without a lease, Running its jobs with a lease, and Devices the devices of those leases.
	Queued, Running, Devices int
}

// viewTenants lists the tenants that have jobs or reservations, by name.
func (s *Scheduler) viewTenants() []TenantView {
	list, at := make([]TenantView, 0, len(s.tenants)), make(map[*tenant]int, len(s.tenants))
	for i, name := range slices.Sorted(maps.Keys(s.tenants)) {
		t := s.tenants[name]
		list, at[t] = append(list, TenantView{Name: name, Devices: len(t.devices)}), i
	}
	for _, j := range s.jobs { // sums: any order
		switch j.state {
		case JobQueued:
			list[at[j.owner]].Queued++
		case JobLeased:
			list[at[j.owner]].Running++
		}
	}
	return list
}
