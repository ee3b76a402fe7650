package capacitypage

import (
	"fmt"
	"maps"
	"strconv"
	"strings"

	"rpp-node/cmd/rpp-node/internal/capacity"
)

// fleets compares the cost and the latency of all fleets that a plan has tried.
func fleets(plan *capacity.FleetPlan) Section {
	s := Section{
		Title: "Cost against latency", Heads: []string{"fleet", "cost per hour", "p95", "interval", "refused", "runs", "target", "note"},
		Text: []string{"These fleets were simulated. A fleet meets the target only if the upper ends of its intervals for p95 and for refusals meet it. " +
			"The simulation of a fleet stops as soon as it has missed the target."},
	}
	picture := scatter{title: fmt.Sprintf("p95 latency of %s jobs", plan.Target.Class), target: plan.Target.P95}
	for _, t := range plan.Tried {
		d := dot{name: t.Devices.String(), cost: t.CostPerHour, p95: t.P95, interval: t.Verdict.P95, missed: len(t.Verdict.Misses) > 0}
		switch {
		case plan.Wanted != nil && maps.Equal(t.Devices, plan.Wanted):
			d.note, d.chosen = "chosen", true
		case plan.Cheaper != nil && maps.Equal(t.Devices, plan.Cheaper.Devices):
			d.note = "next cheaper"
		}
		s.row(d.name, money(d.cost), millis(d.p95), between(d.interval, millis), between(t.Verdict.Refused, percent), strconv.Itoa(t.Runs), verdict(t.Verdict), d.note)
		if d.p95 > 0 {
			picture.dots = append(picture.dots, d)
		}
	}
	s.plots = []drawing{picture}
	return s
}

func verdict(v capacity.Verdict) string {
	var parts []string
	for _, m := range v.Misses {
		if m.What == "refused" {
			parts = append(parts, "refusals")
		} else {
			parts = append(parts, "p95")
		}
	}
	if parts == nil {
		return "met"
	}
	return "missed: " + strings.Join(parts, ", ")
}
