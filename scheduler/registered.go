package scheduler

import (
	"strings"
	"time"
)

// registeredFamily is the first name in the rate key of a tenant's own circuit.
const registeredFamily = "registered"

// aggregateFamily is the first name in the rate key of the node of an aggregation.
const aggregateFamily = "aggregate"

// registered reports whether the job is of a tenant's own circuit.
func (j *job) registered() bool {
	family, _, _ := strings.Cut(j.RateKey, "/")
	return family == registeredFamily
}

type workKey struct {
	class Class
	rate  int
}

type tenantWorkKey struct {
	tenant string
	workKey
}

// registeredWork counts the unproved cells of tenants' own circuits and aggregations. They are a part of Scheduler.work.
type registeredWork struct {
	all      map[workKey]uint64
	byTenant map[tenantWorkKey]uint64
}

// account adds or takes away unproved work, if it is of a registered circuit or an aggregation.
func (w *registeredWork) account(rateKey, tenant string, k workKey, cells uint64, add bool) {
	if family, _, _ := strings.Cut(rateKey, "/"); family != registeredFamily && family != aggregateFamily {
		return
	}
	if w.all == nil {
		w.all, w.byTenant = map[workKey]uint64{}, map[tenantWorkKey]uint64{}
	}
	own := tenantWorkKey{tenant, k}
	if add {
		w.all[k] += cells
		w.byTenant[own] += cells
		return
	}
	w.all[k] -= cells
	if w.byTenant[own] -= cells; w.byTenant[own] == 0 {
		delete(w.byTenant, own)
	}
}

// backlogFor is backlog without the registered circuits and aggregations of other tenants. A tenant
// chooses what these cost, so one request could otherwise make the cluster refuse everybody else.
func (s *Scheduler) backlogFor(tenant string, c Class) time.Duration {
	var total time.Duration
	for i := range int(c) + 1 {
		for rate, cells := range s.work[i] {
			k := workKey{Class(i), rate}
			others := s.registered.all[k] - s.registered.byTenant[tenantWorkKey{tenant, k}]
			total = min(total+s.drainTime(cells-others-s.parkedAhead(tenant, k), rate), durationMax)
		}
	}
	return total
}
