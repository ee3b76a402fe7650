package jobs

import (
	"fmt"
	"slices"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/fsm"
)

func TestUsageIsReportedByPeriod(t *testing.T) {
	const layout = "2006-01-02 15:04"
	at := func(text string) int64 {
		parsed, err := time.Parse(layout, text)
		if err != nil {
			t.Fatal(err)
		}
		return parsed.UnixMilli()
	}
	used := func(tenant string, startMS int64, jobs uint64) fsm.Usage {
		return fsm.Usage{Tenant: tenant, StartMS: startMS, Amounts: fsm.Amounts{Jobs: jobs}}
	}
	records := []fsm.Usage{
		used("a", 0, 1000), used("a", at("2026-01-31 00:00"), 100), used("a", at("2026-02-10 08:00"), 10), used("a", at("2026-02-10 09:00"), 1),
		used("b", at("2026-02-01 00:00"), 5),
	}
	for _, c := range []struct {
		period       string
		since, until int64
		want         []string
	}{
		{"hour", 0, 0, []string{"a 2026-02-10 08:00 1h0m0s 10", "a 2026-02-10 09:00 1h0m0s 1"}},
		{"day", 0, 0, []string{"a 2026-01-31 00:00 24h0m0s 100", "b 2026-02-01 00:00 24h0m0s 5", "a 2026-02-10 00:00 10h0m0s 11"}},
		{"day", at("2026-02-10 09:10"), 0, []string{"a 2026-02-10 09:00 1h0m0s 1"}},
		{"day", at("2026-01-31 12:00"), at("2026-02-01 00:00"), []string{"a 2026-01-31 00:00 24h0m0s 100"}},
		{"month", 0, 0, []string{"a 2026-01-01 00:00 744h0m0s 100", "a 2026-02-01 00:00 226h0m0s 11", "b 2026-02-01 00:00 226h0m0s 5"}},
		{"total", at("2026-02-01 00:00"), 0, []string{"a 2026-02-01 00:00 226h0m0s 11", "b 2026-02-01 00:00 226h0m0s 5"}},
		{"total", 0, at("1970-01-03 00:00"), []string{"a 1970-01-01 00:00 48h0m0s 1000"}},
	} {
		var got []string
		report := usageReport(records, &rppv1.UsageRequest{Period: c.period, SinceMs: c.since, UntilMs: c.until}, time.UnixMilli(at("2026-02-10 09:30")))
		for _, u := range report.Usage {
			got = append(got, fmt.Sprintf("%s %s %s %d", u.Tenant, time.UnixMilli(u.StartMs).UTC().Format(layout), time.Duration(u.EndMs-u.StartMs)*time.Millisecond, u.Jobs))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s from %d to %d: %q, want %q", c.period, c.since, c.until, got, c.want)
		}
	}
}
