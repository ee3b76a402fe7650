package fsm

import (
	"cmp"
	"slices"

	"rpp-node/cluster/fault"
)

// The circuits that tenants register are kept like a cache. When a new registration would exceed a quota, PutCircuit
// evicts circuits that no job needs. This file chooses those circuits, and does not change the state.

// circuitUsage is the number of a tenant's circuits, and the sum of their QuotaBytes.
type circuitUsage struct {
	count int
	bytes uint64
}

func (u circuitUsage) exceedsQuota() bool {
	return u.count > MaxTenantCircuits || u.bytes > MaxTenantCircuitBytes
}

func (s *State) circuitUsageByTenant() map[string]circuitUsage {
	all := map[string]circuitUsage{}
	for _, c := range s.circuits {
		u := all[c.Tenant]
		all[c.Tenant] = circuitUsage{u.count + 1, u.bytes + c.QuotaBytes()}
	}
	return all
}

// circuitsToEvict returns the circuits to evict so that registering key, with that many quota bytes, stays within the
// quotas. It returns an error if not enough circuits can be evicted.
//
// At its own quota, a tenant evicts only its own circuits. At the cluster's quota, the candidates are the circuits of
// the registering tenant and of the tenants that have more circuits than it has. Among these tenants, the tenant with
// the most circuits loses one circuit. A tenant can therefore claim an equal share of the circuits that no job needs,
// and cannot take more from the other tenants.
func (s *State) circuitsToEvict(key circuitKey, bytes uint64) ([]*Circuit, *fault.Error) {
	usage := s.circuitUsageByTenant()
	// own and total are the tenant's usage and the cluster's number of circuits after the registration.
	own := circuitUsage{usage[key.tenant].count + 1, usage[key.tenant].bytes + bytes}
	total := len(s.circuits) + 1
	if replaced := s.circuits[key]; replaced != nil {
		own = circuitUsage{own.count - 1, own.bytes - replaced.QuotaBytes()}
		total--
	}
	var evicted []*Circuit
	if own.exceedsQuota() {
		for _, c := range s.evictableCircuits(func(c *Circuit) bool { return c.Tenant == key.tenant && c.key() != key }) {
			evicted = append(evicted, c)
			own = circuitUsage{own.count - 1, own.bytes - c.QuotaBytes()}
			if !own.exceedsQuota() {
				return evicted, nil // At least one circuit is evicted, so the cluster's quota is met too.
			}
		}
		return nil, fault.New(fault.CodeCircuitQuota, "tenant %s may have %d circuits and %d MiB, and its circuits have unfinished jobs, proofs that were not fetched, or recent failures",
			key.tenant, MaxTenantCircuits, MaxTenantCircuitBytes>>20)
	}
	if total <= MaxCircuits {
		return nil, nil
	}
	candidates := s.evictableCircuits(func(c *Circuit) bool {
		return c.Tenant == key.tenant || usage[c.Tenant].count > usage[key.tenant].count
	})
	if len(candidates) == 0 {
		return nil, fault.New(fault.CodeCircuitQuota, "the cluster may have %d circuits, and no circuit can make room for tenant %s", MaxCircuits, key.tenant)
	}
	// MaxFunc returns the first of equal elements, which is the first in the order of eviction.
	victim := slices.MaxFunc(candidates, func(a, b *Circuit) int { return usage[a.Tenant].count - usage[b.Tenant].count })
	return []*Circuit{victim}, nil
}

// The tiers of eviction. The circuits of the lowest tier are evicted first.
const (
	tierUnused   = iota // the circuit has no jobs
	tierFinished        // all of its jobs have finished and may be forgotten with it; see canForgetEarly
	tierFresh           // it has no jobs but was just registered, so its first job is probably on the way
)

// evictableCircuits lists the matching circuits that no job needs, in the order of eviction: by tier, and within a tier
// the least recently used circuit first. Ties are broken so that the result does not depend on map order.
func (s *State) evictableCircuits(match func(*Circuit) bool) []*Circuit {
	var tiers [tierFresh + 1][]*Circuit
	for key, c := range s.circuits {
		if !match(c) {
			continue
		}
		tier := tierUnused
		switch jobs := s.jobsByCircuit[key]; {
		case s.needsCircuit(jobs):
			continue
		case !jobs.isEmpty():
			tier = tierFinished
		case c.RegisteredMS+circuitFreshMS > s.nowMS:
			tier = tierFresh
		}
		tiers[tier] = append(tiers[tier], c)
	}
	list := make([]*Circuit, 0, len(tiers[tierUnused])+len(tiers[tierFinished])+len(tiers[tierFresh]))
	for _, tier := range tiers {
		slices.SortFunc(tier, func(a, b *Circuit) int {
			if order := cmp.Or(cmp.Compare(a.LastUsedMS, b.LastUsedMS), cmp.Compare(a.Index, b.Index)); order != 0 {
				return order
			}
			return compareCircuits(a, b)
		})
		list = append(list, tier...)
	}
	return list
}

// needsCircuit reports whether a circuit's jobs protect it from eviction. Waiting or running jobs protect it, and so do
// finished jobs that must still be kept (see canForgetEarly). While an operator has frozen the jobs of all registered
// circuits (RegisteredFamily), every job protects its circuit, because its proof may have to be verified again (see
// Incident).
func (s *State) needsCircuit(jobs circuitJobs) bool {
	for id := range jobs.finished {
		if !s.canForgetEarly(s.jobs[id]) {
			return true
		}
	}
	if jobs.live > 0 {
		return true
	}
	return !jobs.isEmpty() && s.checkNotFrozen(RegisteredFamily) != nil
}
