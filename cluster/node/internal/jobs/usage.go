package jobs

import (
	"cmp"
	"context"
	"slices"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/fsm"
)

const day = 24 * time.Hour

// Usage reports what tenants have used, by period.
func (svc *Tenants) Usage(ctx context.Context, _ api.Caller, req *rppv1.UsageRequest) (*rppv1.UsageResponse, error) {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	var records []fsm.Usage
	svc.Machine.View(func(s *fsm.State) { records = s.Usage(req.Tenant) })
	if req.Tenant != "" && len(records) == 0 && !svc.known(req.Tenant) {
		return nil, noTenant(req.Tenant)
	}
	return usageReport(records, req, svc.Self.Now()), nil
}

// usageReport adds the records up by period. It widens the request's range to whole records.
func usageReport(records []fsm.Usage, req *rppv1.UsageRequest, now time.Time) *rppv1.UsageResponse {
	hoursFrom, daysFrom := now.Add(-fsm.HourlyUsage).Truncate(day), now.Add(-fsm.DailyUsage).Truncate(day)
	recordAt := func(t time.Time) time.Duration {
		if t.Before(hoursFrom) {
			return day
		}
		return time.Hour
	}
	since, until := time.UnixMilli(req.SinceMs), time.UnixMilli(min(cmp.Or(req.UntilMs, now.UnixMilli()+1), now.UnixMilli()+1)-1)
	switch {
	case req.Period == "hour" && since.Before(hoursFrom):
		since = hoursFrom
	case since.Before(daysFrom) && (req.Period != "total" || req.SinceMs != 0):
		since = daysFrom
	}
	sinceMS, untilMS := since.Truncate(recordAt(since)).UnixMilli(), until.Truncate(recordAt(until)).Add(recordAt(until)).UnixMilli()

	resp := &rppv1.UsageResponse{SinceMs: sinceMS}
	var row *rppv1.TenantUsage
	for _, u := range records { // They are sorted by tenant and start.
		if u.StartMS < sinceMS || u.StartMS >= untilMS {
			continue
		}
		if row == nil || row.Tenant != u.Tenant || row.EndMs <= u.StartMS {
			row = &rppv1.TenantUsage{Tenant: u.Tenant, StartMs: sinceMS, EndMs: untilMS}
			if start, end, ok := periodAround(time.UnixMilli(u.StartMS).UTC(), req.Period); ok {
				row.StartMs, row.EndMs = max(start.UnixMilli(), sinceMS), min(end.UnixMilli(), untilMS)
			}
			resp.Usage = append(resp.Usage, row)
		}
		row.Jobs, row.Proofs, row.DeviceMs = row.Jobs+u.Jobs, row.Proofs+u.Proofs, row.DeviceMs+u.DeviceMS
		row.WitnessBytes, row.ProofBytes = row.WitnessBytes+u.WitnessBytes, row.ProofBytes+u.ProofBytes
	}
	slices.SortStableFunc(resp.Usage, func(a, b *rppv1.TenantUsage) int { return cmp.Compare(a.StartMs, b.StartMs) })
	return resp
}

// periodAround returns the hour, day or month that contains a time, or false for the total.
func periodAround(t time.Time, period string) (start, end time.Time, ok bool) {
	switch period {
	case "hour":
		return t.Truncate(time.Hour), t.Truncate(time.Hour).Add(time.Hour), true
	case "day":
		return t.Truncate(day), t.Truncate(day).Add(day), true
	case "month":
		start = time.Date(t.Year(), t.Month(), 1, 0, 0, 0, 0, time.UTC)
		return start, start.AddDate(0, 1, 0), true
	}
	return start, end, false
}
