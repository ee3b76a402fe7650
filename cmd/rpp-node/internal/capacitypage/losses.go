package capacitypage

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"rpp-node/cmd/rpp-node/internal/capacity"
	"rpp-node/cmd/rpp-node/internal/output"
)

// long is millis for times that may last hours.
func long(ms float64) string {
	if ms < 1000 {
		return millis(ms)
	}
	return lasting(ms / 1000)
}

func lossRate(k capacity.KindLosses) string {
	return fmt.Sprintf("Kind %s loses %s of its devices in an hour, and each is replaced after %s", k.Kind, percent(k.PerHour), lasting(k.ReplaceAfter/1000))
}

// fleetLosses compares a simulation with the same simulation without losses.
func fleetLosses(s *capacity.Simulation) []string {
	l, f := s.Losses, s.Fleet
	if l == nil {
		return nil
	}
	var rates []string
	for _, k := range l.Kinds {
		rates = append(rates, lossRate(k))
	}
	text := fmt.Sprintf("%s. Without losses, p50 would be %s instead of %s, and p95 %s instead of %s.",
		strings.Join(rates, ". "), long(l.P50Without), long(f.All.P50.Value), long(l.P95Without), long(f.All.P95.Value))
	if with, without := money(f.CostPerProof), money(l.CostPerProofWithout); with != without {
		text += fmt.Sprintf(" A proof would cost %s instead of %s.", without, with)
	}
	return []string{text}
}

// costOfLosses says what losses cost one proof on the least number of workers, or else on the number with the lowest p95.
func costOfLosses(k capacity.KindSizing) []string {
	simulated := slices.DeleteFunc(slices.Clone(k.Points), func(p capacity.OneProof) bool { return p.Losses == nil })
	if len(simulated) == 0 {
		return nil
	}
	p := slices.MinFunc(simulated, func(a, b capacity.OneProof) int {
		return cmp.Or(cmp.Compare(cmp.Or(a.Losses.P95, math.Inf(1)), cmp.Or(b.Losses.P95, math.Inf(1))), cmp.Compare(a.Losses.Failed, b.Losses.Failed))
	})
	if k.Least > 0 {
		p = k.Points[k.Least-1]
	}
	l := p.Losses
	text := fmt.Sprintf("%s. On %s, the proof takes %s without losses.", lossRate(*k.Losses), output.Count(p.Workers, "worker"), long(p.Latency))
	if unaffected := l.Failed == 0 && long(l.P95) == long(p.Latency); unaffected {
		return []string{text + " The losses do not change its p95."}
	}
	if l.P95 > 0 {
		text += fmt.Sprintf(" With losses, the median is %s and p95 is %s.", long(l.P50), long(l.P95))
	}
	if l.Failed > 0 {
		text += fmt.Sprintf(" %s of the simulated proofs do not finish.", percent(l.Failed))
	}
	if l.Cost > 0 {
		text += fmt.Sprintf(" A proof costs %s on average instead of %s.", money(l.Cost), money(l.CostWithout))
	}
	return []string{text}
}

// workersWithLosses is empty for a kind whose workers stay.
func workersWithLosses(k capacity.KindSizing, sizing *capacity.Sizing) (s Section) {
	latency := plot{title: "simulated p95 with losses", across: "workers of " + k.Kind, unit: long, target: sizing.Target}
	for _, p := range k.Points {
		q := point{label: strconv.Itoa(p.Workers), absent: true, missed: !p.Meets}
		if l := p.Losses; l != nil {
			q.value = l.P95
			q.absent = l.P95 == 0
			s.row(q.label, long(p.Latency), long(l.P50), long(l.P95), percent(l.Failed), money(l.Cost), outcome(p))
		}
		if p.Workers == k.Least {
			q.mark = "least"
		}
		latency.points = append(latency.points, q)
	}
	if s.Rows != nil {
		s.Title = "Latency with losses for each number of " + k.Kind
		s.Text = []string{fmt.Sprintf("Each figure comes from %s.", output.Count(sizing.Seeds, "simulated run"))}
		s.Heads = []string{"workers", "without losses", "median", "p95", "unfinished", "cost per proof", "target"}
		s.plots = []drawing{latency}
	}
	return s
}
