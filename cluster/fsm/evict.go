package fsm

import (
	"cmp"
	"slices"

	"rpp-node/cluster/fault"
)

// holding is what one tenant has registered.
type holding struct {
	count int
	bytes uint64
}

func (h holding) exceedsQuota() bool {
	return h.count > MaxTenantCircuits || h.bytes > MaxTenantCircuitBytes
}

func (s *State) holdings() map[string]holding {
	all := map[string]holding{}
	for _, c := range s.circuits {
		h := all[c.Tenant]
		all[c.Tenant] = holding{h.count + 1, h.bytes + c.QuotaBytes()}
	}
	return all
}

// circuitsToEvict returns the circuits to evict so that a registration of that size stays within the quotas.
//
// At its own quota, a tenant evicts only its own circuits. At the cluster's quota, the tenant with
// the most circuits loses a circuit, but never to a tenant that has as many. A tenant can therefore
// claim an equal share of the circuits that no job needs, and cannot take more from the other tenants.
func (s *State) circuitsToEvict(key circuitKey, bytes uint64) ([]*Circuit, *fault.Error) {
	held := s.holdings()
	own, total := holding{held[key.tenant].count + 1, held[key.tenant].bytes + bytes}, len(s.circuits)+1
	if replaced := s.circuits[key]; replaced != nil {
		own, total = holding{own.count - 1, own.bytes - replaced.QuotaBytes()}, total-1
	}
	var evicted []*Circuit
	if own.exceedsQuota() {
		for _, c := range s.evictable(func(c *Circuit) bool { return c.Tenant == key.tenant && c.key() != key }) {
			evicted = append(evicted, c)
			if own = (holding{own.count - 1, own.bytes - c.QuotaBytes()}); !own.exceedsQuota() {
				return evicted, nil
			}
		}
		return nil, fault.New(fault.CodeCircuitQuota, "tenant %s may have %d circuits and %d MiB, and its circuits have unfinished jobs, proofs that were not fetched, or recent failures",
			key.tenant, MaxTenantCircuits, MaxTenantCircuitBytes>>20)
	}
	if total <= MaxCircuits {
		return nil, nil
	}
	evicted = s.evictable(func(c *Circuit) bool { return c.Tenant == key.tenant || held[c.Tenant].count > held[key.tenant].count })
	if len(evicted) == 0 {
		return nil, fault.New(fault.CodeCircuitQuota, "the cluster may have %d circuits, and no circuit can make room for tenant %s", MaxCircuits, key.tenant)
	}
	// MaxFunc returns the first of equal elements, which is the first in the order of eviction.
	return []*Circuit{slices.MaxFunc(evicted, func(a, b *Circuit) int { return held[a.Tenant].count - held[b.Tenant].count })}, nil
}

// The ranks of eviction. The lowest rank goes first.
const (
	rankUnused   = iota // the circuit has no jobs
	rankFinished        // all of its jobs are expendable, and are forgotten with it
	rankFresh           // it was just registered, so its first job is probably on the way
)

// evictable lists the chosen circuits that no job needs, in the order of eviction: by rank, and
// within a rank the least recently used circuit first.
func (s *State) evictable(match func(*Circuit) bool) []*Circuit {
	var ranks [rankFresh + 1][]*Circuit
	for key, c := range s.circuits {
		if !match(c) {
			continue
		}
		rank := rankUnused
		switch jobs := s.jobsByCircuit[key]; {
		case s.needsCircuit(jobs):
			continue
		case !jobs.isEmpty():
			rank = rankFinished
		case c.RegisteredMS+circuitFreshMS > s.nowMS:
			rank = rankFresh
		}
		ranks[rank] = append(ranks[rank], c)
	}
	list := make([]*Circuit, 0, len(ranks[rankUnused])+len(ranks[rankFinished])+len(ranks[rankFresh]))
	for _, rank := range ranks {
		slices.SortFunc(rank, func(a, b *Circuit) int {
			if order := cmp.Or(cmp.Compare(a.LastUsedMS, b.LastUsedMS), cmp.Compare(a.Index, b.Index)); order != 0 {
				return order
			}
			return compareCircuits(a, b)
		})
		list = append(list, rank...)
	}
	return list
}

// needsCircuit reports whether a circuit's jobs protect it from eviction. While registered circuits are
// frozen, every job does, because an incident may have to recheck its proof.
func (s *State) needsCircuit(jobs circuitJobs) bool {
	for id := range jobs.finished {
		if !s.canForgetEarly(s.jobs[id]) {
			return true
		}
	}
	return jobs.live > 0 || !jobs.isEmpty() && s.checkNotFrozen(RegisteredFamily) != nil
}
