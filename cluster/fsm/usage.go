package fsm

import (
	"cmp"
	"slices"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/wire"
)

const (
	hourMS = int64(time.Hour / time.Millisecond)
	dayMS  = 24 * hourMS
)

// Usage is what a tenant has used in one period. The period is an hour of UTC for HourlyUsage, and then a day
// for DailyUsage. Older periods are added to the tenant's record whose start is zero, so its totals never fall.
type Usage struct {
	Tenant  string
	StartMS int64
	Amounts
}

// Amounts are the quantities of a Usage.
type Amounts struct {
	Jobs         uint64 // accepted, including the nodes of aggregations
	Proofs       uint64 // released
	DeviceMS     uint64 // including attempts that gave no proof
	WitnessBytes uint64 // stored or attached
	ProofBytes   uint64
}

// Add adds other amounts.
func (a *Amounts) Add(more Amounts) {
	a.Jobs, a.Proofs, a.DeviceMS = a.Jobs+more.Jobs, a.Proofs+more.Proofs, a.DeviceMS+more.DeviceMS
	a.WitnessBytes, a.ProofBytes = a.WitnessBytes+more.WitnessBytes, a.ProofBytes+more.ProofBytes
}

type usageKey struct {
	tenant  string
	startMS int64
}

func (u *Usage) key() usageKey { return usageKey{u.Tenant, u.StartMS} }

func compareUsage(a, b *Usage) int {
	return cmp.Or(cmp.Compare(a.Tenant, b.Tenant), cmp.Compare(a.StartMS, b.StartMS))
}

func (u *Usage) serialize(w *wire.Coder) {
	w.Text(&u.Tenant, maxNameBytes, "tenant")
	w.Millis(&u.StartMS, "start")
	for _, p := range []*uint64{&u.Jobs, &u.Proofs, &u.DeviceMS, &u.WitnessBytes, &u.ProofBytes} {
		w.U64(p, "usage")
	}
}

// Usage lists the records of a tenant, or of all tenants if tenant is empty, ordered by tenant and start.
func (s *State) Usage(tenant string) (list []Usage) {
	for _, u := range s.usage {
		if tenant == "" || u.Tenant == tenant {
			list = append(list, *u)
		}
	}
	slices.SortFunc(list, func(a, b Usage) int { return compareUsage(&a, &b) })
	return list
}

// UsageTotals returns all that each tenant has ever used.
func (s *State) UsageTotals() map[string]Amounts {
	totals := map[string]Amounts{}
	for _, u := range s.usage { // sums: any order
		sum := totals[u.Tenant]
		sum.Add(u.Amounts)
		totals[u.Tenant] = sum
	}
	return totals
}

// recordUsage adds to what a tenant has used in the present hour.
func (t *transition) recordUsage(tenant string, more Amounts) {
	if t.logVersion() >= TenantsVersion {
		t.addUsage(usageKey{tenant, t.nowMS - t.nowMS%hourMS}, more)
	}
}

// addUsage adds to a record. When there are too many records, a new period goes to the tenant's oldest record
// instead. The last places are kept for those records.
func (s *State) addUsage(key usageKey, more Amounts) {
	if s.usage[key] == nil && len(s.usage) >= maxUsage-maxTenantSettings {
		key.startMS = 0
	}
	next := Usage{Tenant: key.tenant, StartMS: key.startMS}
	if old := s.usage[key]; old != nil {
		next = *old
	} else if len(s.usage) >= maxUsage {
		return
	}
	next.Add(more)
	s.usage[key] = &next
}

// expireUsage merges old periods into longer periods.
func (t *transition) expireUsage() {
	mergedStart := func(startMS int64) int64 {
		switch day := startMS - startMS%dayMS; {
		case day+dayMS+DailyUsage.Milliseconds() <= t.nowMS:
			return 0
		case day+dayMS+HourlyUsage.Milliseconds() <= t.nowMS:
			return day
		}
		return startMS
	}
	var old []*Usage
	for _, u := range t.usage {
		if mergedStart(u.StartMS) != u.StartMS {
			old = append(old, u)
		}
	}
	slices.SortFunc(old, compareUsage)
	for _, u := range old {
		delete(t.usage, u.key())
		t.addUsage(usageKey{u.Tenant, mergedStart(u.StartMS)}, u.Amounts)
	}
	if len(old) > 0 {
		t.emit(Event{Kind: UsageChanged})
	}
}

// DeviceTime is the time for which devices have worked for a tenant.
type DeviceTime struct {
	Tenant string
	MS     uint64
}

// RecordUsage adds the device time that the leader has measured since its previous batch.
type RecordUsage struct {
	Header
	Batch uint64 // differs from that of the previous command, so that a repeated command adds nothing
	Times []DeviceTime
}

func (*RecordUsage) kind() kind { return kindRecordUsage }

func (c *RecordUsage) serialize(w *wire.Coder) {
	w.U64(&c.Batch, "batch")
	wire.List(w, &c.Times, MaxUsageTimes, "times", func(d *DeviceTime) {
		w.Text(&d.Tenant, maxNameBytes, "tenant")
		w.U64(&d.MS, "device time")
	})
}

func (c *RecordUsage) apply(t *transition) *fault.Error {
	if slices.ContainsFunc(c.Times, func(d DeviceTime) bool { return d.Tenant == "" }) {
		return fault.New(fault.CodeField, "tenant: must not be empty")
	}
	if c.Batch == t.usageBatch {
		return nil
	}
	t.usageBatch = c.Batch
	for _, d := range c.Times {
		t.recordUsage(d.Tenant, Amounts{DeviceMS: d.MS})
	}
	t.emit(Event{Kind: UsageChanged})
	return nil
}
