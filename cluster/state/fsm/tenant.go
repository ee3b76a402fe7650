package fsm

import (
	"cmp"
	"fmt"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// A tenant is the account that owns jobs and registered circuits. This file holds what operators decide about tenants:
// their limits, their suspension, and the cancellation of all their jobs.

// TenantsVersion is the version of the Raft log's format that introduces the settings and the usage of tenants,
// deadlines, priorities, and History.EarlierHeads.
const TenantsVersion = 6

// DefaultTenant is the name under which an operator sets the limits of all tenants that have no limits of their own.
const DefaultTenant = "*"

// TenantLimits are an operator's limits for a tenant. A zero field is not set.
type TenantLimits struct {
	Weight      uint32 // the tenant's share of the proving devices, relative to other tenants
	Jobs        uint32 // the maximum number of live jobs, which are waiting or running
	Devices     uint32 // the maximum number of devices in use at a time
	StoredBytes uint64 // the maximum of stored and reserved bytes on each voter
}

func (l *TenantLimits) serialize(w *wire.Coder) {
	w.U32(&l.Weight, "weight")
	w.U32(&l.Jobs, "jobs")
	w.U32(&l.Devices, "devices")
	w.U64(&l.StoredBytes, "stored bytes")
}

func (l TenantLimits) check() *fault.Error {
	switch {
	case l.Weight > MaxWeight:
		return fault.New(fault.CodeField, "weight: must be at most %d", MaxWeight)
	case l.Jobs > maxLiveJobs:
		return fault.New(fault.CodeField, "jobs: must be at most %d", maxLiveJobs)
	}
	return nil
}

// Tenant is what operators have decided about a tenant. A tenant without any such decision has no record.
type Tenant struct {
	Name string
	TenantLimits
	Suspension // zero unless the tenant is suspended
}

// Suspension says since when and why a tenant's new work is refused.
type Suspension struct {
	Suspended bool
	Reason    string
	By        string
	AtMS      int64
}

func (v *Tenant) serialize(w *wire.Coder) {
	w.Text(&v.Name, maxNameBytes, "tenant")
	v.TenantLimits.serialize(w)
	w.Bool(&v.Suspended, "suspended")
	if v.Suspended {
		w.Text(&v.Reason, maxReasonBytes, "reason")
		w.Text(&v.By, maxActorBytes, "by")
		w.Millis(&v.AtMS, "at")
	}
}

func compareTenants(a, b *Tenant) int { return cmp.Compare(a.Name, b.Name) }

// Tenant returns the settings of a tenant, which are zero if it has no record.
func (s *State) Tenant(name string) Tenant {
	if v := s.tenantSettings[name]; v != nil {
		return *v
	}
	return Tenant{Name: name}
}

// TenantSettings lists the tenants that have a record, by name. The list may contain DefaultTenant.
func (s *State) TenantSettings() []Tenant {
	return sortedCopies(s.tenantSettings, func(v *Tenant) Tenant { return *v }, func(a, b Tenant) int { return compareTenants(&a, &b) })
}

// LimitsOf returns the limits that apply to a tenant. Each field that the tenant's record does not set comes from
// DefaultTenant. The weight is at least 1.
func (s *State) LimitsOf(tenant string) TenantLimits {
	own, all := s.Tenant(tenant), s.Tenant(DefaultTenant)
	return TenantLimits{
		Weight: cmp.Or(own.Weight, all.Weight, 1), Jobs: cmp.Or(own.Jobs, all.Jobs),
		Devices: cmp.Or(own.Devices, all.Devices), StoredBytes: cmp.Or(own.StoredBytes, all.StoredBytes),
	}
}

// JobsLimit returns the number of live jobs that a tenant may have.
func (s *State) JobsLimit(tenant string) uint32 {
	return cmp.Or(s.LimitsOf(tenant).Jobs, s.config.JobsPerTenantMax)
}

// LiveJobsOf counts the live jobs that a tenant has submitted and not withdrawn from.
func (s *State) LiveJobsOf(tenant string) int { return s.liveCountByTenant[tenant] }

// TenantNames lists every tenant that has a user, settings, jobs or circuits, sorted.
func (s *State) TenantNames() (names []string) {
	for _, m := range s.members {
		names = append(names, m.Tenant)
	}
	for name := range s.tenantSettings {
		names = append(names, name)
	}
	for name := range s.spaceByTenant {
		names = append(names, name)
	}
	for name := range s.circuitsByTenant {
		names = append(names, name)
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == "" || name == DefaultTenant })
}

// IsSoleTenant reports whether no other tenant has a user or a job.
func (s *State) IsSoleTenant(tenant string) bool {
	if len(s.spaceByTenant) > 1 || len(s.spaceByTenant) == 1 && s.spaceByTenant[tenant] == nil {
		return false
	}
	for _, m := range s.members { // The result does not depend on the map's order.
		if m.Tenant != "" && m.Tenant != tenant {
			return false
		}
	}
	return true
}

// putTenant stores a tenant's record. A record without limits or a suspension is deleted instead.
func (t *transition) putTenant(next Tenant) *fault.Error {
	switch {
	case next.Name == "":
		return fault.New(fault.CodeField, "tenant: must not be empty")
	case next == t.Tenant(next.Name):
		return nil
	case next == Tenant{Name: next.Name}:
		delete(t.tenantSettings, next.Name)
	case t.tenantSettings[next.Name] == nil && len(t.tenantSettings) >= maxTenantSettings:
		return fault.New(fault.CodeTooBig, "%d tenants already have settings of their own", maxTenantSettings)
	default:
		t.tenantSettings[next.Name] = &next
	}
	t.emit(Event{Kind: TenantsChanged})
	return nil
}

// checkTenants returns an error for a record that no command can produce.
func (s *State) checkTenants() error {
	for name, v := range s.tenantSettings {
		invalid := name == "" || v.check() != nil
		empty := *v == (Tenant{Name: name})
		suspendsDefault := name == DefaultTenant && v.Suspended
		if invalid || empty || suspendsDefault {
			return fmt.Errorf("tenant %q: %+v", name, *v)
		}
	}
	return nil
}

// SetTenant replaces the limits of a tenant. Existing jobs and stored files are kept even if they exceed the new
// limits.
type SetTenant struct {
	Header
	Name string
	TenantLimits
}

func (*SetTenant) kind() kind { return kindSetTenant }

func (c *SetTenant) serialize(w *wire.Coder) {
	w.Text(&c.Name, maxNameBytes, "tenant")
	c.TenantLimits.serialize(w)
}

func (c *SetTenant) apply(t *transition) *fault.Error {
	if err := c.check(); err != nil {
		return err
	}
	next := t.Tenant(c.Name)
	next.TenantLimits = c.TenantLimits
	return t.putTenant(next)
}

// SuspendTenant makes the cluster refuse a tenant's new jobs, aggregations and circuits. If Resume is set, it ends the
// suspension. Jobs that were already accepted continue.
type SuspendTenant struct {
	Header
	Name   string
	Reason string
	Resume bool
}

func (*SuspendTenant) kind() kind { return kindSuspendTenant }

func (c *SuspendTenant) serialize(w *wire.Coder) {
	w.Text(&c.Name, maxNameBytes, "tenant")
	w.Text(&c.Reason, maxReasonBytes, "reason")
	w.Bool(&c.Resume, "resume")
}

func (c *SuspendTenant) apply(t *transition) *fault.Error {
	next := t.Tenant(c.Name)
	switch {
	case c.Name == DefaultTenant:
		return fault.New(fault.CodeField, "tenant: %s stands only for the default limits", DefaultTenant)
	case c.Resume:
		next.Suspension = Suspension{}
	case next.Suspended: // A repeated suspension keeps its original actor and time.
		next.Reason = c.Reason
	default:
		next.Suspension = Suspension{Suspended: true, Reason: c.Reason, By: t.actor, AtMS: t.nowMS}
	}
	return t.putTenant(next)
}

// CancelTenantJobs cancels a tenant's live aggregations and jobs. A job that other tenants also want continues for
// them. If there are more jobs than one command may end, Result.Partial is set, and the command must be proposed
// again.
type CancelTenantJobs struct {
	Header
	Tenant string
}

func (*CancelTenantJobs) kind() kind { return kindCancelTenantJobs }

func (c *CancelTenantJobs) serialize(w *wire.Coder) { w.Text(&c.Tenant, maxNameBytes, "tenant") }

func (c *CancelTenantJobs) apply(t *transition) *fault.Error {
	before := t.liveCountByTenant[c.Tenant]
	// Both loops look each record up again, because ending one aggregation or job can change or end others.
	for _, listed := range t.LiveAggregations() {
		if a := t.aggregations[listed.ID]; listed.Tenant == c.Tenant && a != nil && a.IsLive() {
			t.endAggregation(*a, Cancelled)
		}
	}
	for _, listed := range t.liveRecords() {
		j := t.jobs[listed.ID]
		wanted := j != nil && j.IsLive() && j.IsWantedBy(c.Tenant)
		cancelledCount := before - t.liveCountByTenant[c.Tenant]
		if wanted && cancelledCount < maxJobsPerCommand {
			t.withdrawSubscriptions(j, WithdrawnByCancel, t.canceller(), func(s Subscription) bool { return s.Tenant == c.Tenant })
		}
	}
	remaining := t.liveCountByTenant[c.Tenant]
	t.result.Count = before - remaining
	t.result.Partial = remaining > 0
	return nil
}
