package metrics

import (
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

const (
	// tenantLabelsMax is the number of tenants that get series of their own.
	tenantLabelsMax = 64
	// otherTenants is the label of all further tenants. No tenant can have this name.
	otherTenants = "(other)"
)

// TenantUse is what a tenant has used so far, and what it has now.
type TenantUse struct {
	Name                                   string
	Jobs, Proofs, WitnessBytes, ProofBytes uint64
	DeviceTime                             time.Duration

	UnfinishedJobs          int
	StoredBytes, LimitBytes uint64
}

// tenants describes the usage of tenants.
type tenants struct {
	jobs, proofs, seconds, witnessBytes, proofBytes *prometheus.CounterVec
	unfinished, stored, limit                       *prometheus.GaugeVec

	mu       sync.Mutex
	labelled map[string]bool // guarded by mu
}

func (m *Metrics) newTenants() *tenants {
	const bound = " A voter labels the first 64 tenants that it sees, and adds up the rest as (other)."
	return &tenants{
		labelled:     map[string]bool{},
		jobs:         m.counters("rpp_tenant_jobs_total", "Number of accepted jobs, by tenant."+bound, "tenant"),
		proofs:       m.counters("rpp_tenant_proofs_total", "Number of released proofs, by tenant.", "tenant"),
		seconds:      m.counters("rpp_tenant_device_seconds_total", "Time for which devices have worked, by tenant.", "tenant"),
		witnessBytes: m.counters("rpp_tenant_witness_bytes_total", "Size of the witnesses of accepted jobs, by tenant.", "tenant"),
		proofBytes:   m.counters("rpp_tenant_proof_bytes_total", "Size of the released proofs, by tenant.", "tenant"),
		unfinished:   m.gauges("rpp_tenant_unfinished_jobs", "Number of unfinished jobs, by tenant.", "tenant"),
		stored:       m.gauges("rpp_tenant_stored_bytes", "Space that is used or reserved on this voter, by tenant.", "tenant"),
		limit:        m.gauges("rpp_tenant_stored_limit_bytes", "Limit on that space, by tenant. It is 0 if there is no limit, and for (other).", "tenant"),
	}
}

// SetTenants takes the figures of all tenants. While labels are left, they go to the tenants in the order of the list.
func (m *Metrics) SetTenants(list []TenantUse) {
	t := m.tenants
	t.mu.Lock()
	defer t.mu.Unlock()
	byLabel := map[string]TenantUse{}
	for name := range t.labelled {
		byLabel[name] = TenantUse{}
	}
	for _, u := range list {
		if t.labelled[u.Name] || len(t.labelled) < tenantLabelsMax {
			t.labelled[u.Name], byLabel[u.Name] = true, u
			continue
		}
		sum := byLabel[otherTenants]
		byLabel[otherTenants] = TenantUse{
			Jobs: sum.Jobs + u.Jobs, Proofs: sum.Proofs + u.Proofs, WitnessBytes: sum.WitnessBytes + u.WitnessBytes, ProofBytes: sum.ProofBytes + u.ProofBytes,
			DeviceTime: sum.DeviceTime + u.DeviceTime, UnfinishedJobs: sum.UnfinishedJobs + u.UnfinishedJobs, StoredBytes: sum.StoredBytes + u.StoredBytes,
		}
	}
	for label, u := range byLabel {
		count := func(c *prometheus.CounterVec, what string, total float64) {
			c.WithLabelValues(label).Add(m.totals.grown("tenant "+what, label, total))
		}
		count(t.jobs, "jobs", float64(u.Jobs))
		count(t.proofs, "proofs", float64(u.Proofs))
		count(t.seconds, "seconds", u.DeviceTime.Seconds())
		count(t.witnessBytes, "witness bytes", float64(u.WitnessBytes))
		count(t.proofBytes, "proof bytes", float64(u.ProofBytes))
		t.unfinished.WithLabelValues(label).Set(float64(u.UnfinishedJobs))
		t.stored.WithLabelValues(label).Set(float64(u.StoredBytes))
		t.limit.WithLabelValues(label).Set(float64(u.LimitBytes))
	}
}
