package capacitypage

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"rpp-node/cmd/rpp-node/internal/capacity"
)

// curve shows one kind at several counts, of which the fleet has count. With a target, the curve is that of a
// plan, and shows the intervals that the plan was decided on.
func curve(c capacity.Curve, count int, target float64) Section {
	s := Section{
		Title: "Gain from each additional " + c.Kind, Text: []string{"An additional device still lowers p95 at the end of the curve."},
		Heads: []string{"count", "p95 of " + c.Class, "gain each", "refused", "busy", "cost per hour", "times", "note"},
	}
	if c.Knee != nil {
		s.Text[0] = fmt.Sprintf("The knee of the curve is at %d: the next step lowers p95 by less than %s.", *c.Knee, percent(capacity.KneeGain))
	}
	s.Text[0] += fmt.Sprintf(" Each p95 is the median of %d runs.", capacity.CurveSeeds)
	if target > 0 {
		s.Text = append(s.Text, "The plan uses the intervals, not the medians: a fleet meets the target only if the upper ends of its intervals meet it.")
		s.Heads = slices.Insert(s.Heads, 2, "interval", "target")
	}
	across := "devices of " + c.Kind
	latency := plot{title: "p95, by " + basis(c.Points[len(c.Points)-1].Assumed) + " times", across: across, unit: millis, target: target}
	cost := plot{title: "cost per hour", across: across, unit: money}
	for _, p := range c.Points {
		var marks []string
		if p.Count == count {
			marks = append(marks, "this")
		}
		if c.Knee != nil && p.Count == *c.Knee {
			marks = append(marks, "knee")
		}
		label, mark := strconv.Itoa(p.Count), strings.Join(marks, ", ")
		cells := []string{label, millis(p.P95), millis(p.Gain), percent(p.Refused), percent(p.Busy), money(p.CostPerHour), basis(p.Assumed), mark}
		q := point{label: label, mark: mark, value: p.P95, absent: p.P95 == 0}
		if v := p.Verdict; v != nil {
			q.interval, q.missed = v.P95, len(v.Misses) > 0
			cells = slices.Insert(cells, 2, between(v.P95, millis), verdict(v))
		}
		s.row(cells...)
		latency.points = append(latency.points, q)
		cost.points = append(cost.points, point{label: label, mark: mark, value: p.CostPerHour, missed: q.missed})
	}
	s.plots = []plot{latency, cost}
	return s
}

func verdict(v *capacity.Verdict) string {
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
