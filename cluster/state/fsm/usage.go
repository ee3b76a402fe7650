package fsm

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

const (
	hourMS = int64(time.Hour / time.Millisecond)
	dayMS  = 24 * hourMS
)

// Usage is what a tenant has used in one period. To bound the number of records, periods are merged as they age:
//   - Usage is first recorded by the hour (UTC).
//   - Three days (HourlyUsage) after the end of a day, its hours are merged into one record.
//   - 400 days (DailyUsage) after the end of a day, its record is added to the tenant's catch-all record, whose StartMS
//     is zero. That record never expires.
type Usage struct {
	Tenant  string
	StartMS int64 // the start of the period in Unix milliseconds; 0 for the catch-all record
	Amounts
}

// Amounts are the quantities of a Usage.
type Amounts struct {
	Jobs         uint64 // accepted jobs, including the jobs that aggregations submit
	Proofs       uint64 // released proofs
	DeviceMS     uint64 // time on proving devices, including attempts that gave no proof
	WitnessBytes uint64 // witnesses, whether stored on the voters or sent directly to a worker
	ProofBytes   uint64
}

// Add adds other amounts.
func (a *Amounts) Add(more Amounts) {
	a.Jobs += more.Jobs
	a.Proofs += more.Proofs
	a.DeviceMS += more.DeviceMS
	a.WitnessBytes += more.WitnessBytes
	a.ProofBytes += more.ProofBytes
}

func (a *Amounts) subtract(less Amounts) {
	a.Jobs -= less.Jobs
	a.Proofs -= less.Proofs
	a.DeviceMS -= less.DeviceMS
	a.WitnessBytes -= less.WitnessBytes
	a.ProofBytes -= less.ProofBytes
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
	w.Name(&u.Tenant, maxNameBytes, "tenant")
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

// UsageTotals returns the sum of each tenant's records.
func (s *State) UsageTotals() map[string]Amounts { return maps.Clone(s.usageTotals) }

// setUsage stores a record, in place of any other with the same key.
func (s *State) setUsage(u *Usage) {
	if old := s.usage[u.key()]; old != nil {
		s.deleteUsage(old)
	}
	s.usage[u.key()] = u
	total := s.usageTotals[u.Tenant]
	total.Add(u.Amounts)
	s.usageTotals[u.Tenant] = total
	s.recordSum.toggleUsage(u)
}

// deleteUsage removes a record. The tenant stays in usageTotals, because the amounts always go to another record.
func (s *State) deleteUsage(u *Usage) {
	delete(s.usage, u.key())
	total := s.usageTotals[u.Tenant]
	total.subtract(u.Amounts)
	s.usageTotals[u.Tenant] = total
	s.recordSum.toggleUsage(u)
}

// recordUsage adds to what a tenant has used in the present hour.
func (t *transition) recordUsage(tenant string, more Amounts) {
	if t.logVersion() >= TenantsVersion {
		t.addUsage(usageKey{tenant, t.nowMS - t.nowMS%hourMS}, more)
	}
}

// addUsage adds amounts to the record with that key. The last maxTenantSettings of the maxUsage records are reserved
// for catch-all records, so near the limit a new period goes to the tenant's catch-all record instead. If even that
// record cannot be created, the amounts are dropped.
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
	s.setUsage(&next)
}

// expireUsage merges old hours into days, and old days into the catch-all records.
func (t *transition) expireUsage() {
	today := t.nowMS / dayMS
	if today == t.usageMergedDay { // Records become old only at midnight.
		return
	}
	t.usageMergedDay = today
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
	// Near the limit on records, the result of addUsage depends on the order, which must be equal on every voter.
	slices.SortFunc(old, compareUsage)
	for _, u := range old {
		t.deleteUsage(u)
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

// UsageBatch returns the Batch of the last RecordUsage.
func (s *State) UsageBatch() uint64 { return s.usageBatch }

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
