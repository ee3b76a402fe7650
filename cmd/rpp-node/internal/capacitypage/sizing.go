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
	"rpp-node/scheduler"
)

// barWidth is the number of characters in the longest bar.
const barWidth = 24

var obstacles = map[capacity.Obstacle]string{
	capacity.KindMax:      "The target needs more workers than the kind's max allows.",
	capacity.LostWorkers:  "Lost workers delay the proof too much: workers that stay would meet the target.",
	capacity.NoSplits:     "This kind takes no part in splits. If its workers can, set splits = true for it in a file for --prices.",
	capacity.StaysWhole:   "The job is never split, because it has fewer cells than limits.split_cells, or its quotient is too large.",
	capacity.SplitMax:     "The target needs a larger group than limits.split_max allows.",
	capacity.Memory:       "The workers lack the memory for a useful split.",
	capacity.Network:      "The network is too slow: faster links would meet the target.",
	capacity.RepeatedWork: "Too much work is repeated by every worker, so only faster devices would meet the target.",
	capacity.LargestGroup: fmt.Sprintf("Even the largest group, %d workers on ideal links, is too slow, so only faster devices would meet the target.", scheduler.ParticipantsMax),
}

// OfSizing says how many workers one proof needs.
func OfSizing(s *capacity.Sizing) *Page {
	p := &Page{Title: "Workers for one proof", Headline: fmt.Sprintf("No number of workers makes one proof within %s.", long(s.Target))}
	text := []string{fmt.Sprintf("All figures are computed by the scheduler's model, for one proof on an idle cluster with %s Mbit/s between workers.", number(s.WorkerLink/1e6))}
	if s.Seeds > 0 {
		text[0] += " The delays by losses are simulated."
	}
	var tables []Section
	for _, k := range s.Kinds {
		if s.Wanted[k.Kind] > 0 {
			p.Headline = fmt.Sprintf("Use %s: one proof takes a computed %s, and the target is %s.", s.Wanted, long(k.Points[k.Least-1].Latency), long(s.Target))
			if l := k.Points[k.Least-1].Losses; l != nil {
				p.Headline = fmt.Sprintf("Use %s: despite losses, 95 %% of the proofs take at most %s, and the target is %s.", s.Wanted, long(l.P95), long(s.Target))
			}
		}
		table := workers(k, s.Target)
		text = append(text, costOfLosses(k)...)
		if len(s.Kinds) > 1 { // The conclusion moves to the first section, which the terminal always shows.
			text, table.Text = append(text, k.Kind+": "+table.Text[0]), table.Text[1:]
		}
		tables = append(tables, table)
	}
	if len(s.Kinds) == 1 && s.Wanted == nil {
		p.Headline += " " + whyMissed(s.Kinds[0])
		tables[0].Text = tables[0].Text[1:]
	}
	p.Headline += unmeasured(s.Times)
	for _, k := range s.Kinds {
		tables = append(tables, workersWithLosses(k, s))
	}
	return p.addAnswer(text, s.Notes, s.Assumptions).add(tables...).add(callerOfSizing(s), ownCircuit(s.Circuit), times(s.Times))
}

// whyMissed names a kind's obstacle, and the best latency that the kind reaches.
func whyMissed(k capacity.KindSizing) string {
	possible := slices.DeleteFunc(slices.Clone(k.Points), func(p capacity.OneProof) bool { return p.Used == 0 })
	if len(possible) == 0 {
		return obstacles[k.Obstacle]
	}
	if k.Obstacle == capacity.LostWorkers {
		return obstacles[k.Obstacle]
	}
	best := slices.MinFunc(possible, func(a, b capacity.OneProof) int { return cmp.Compare(a.Latency, b.Latency) })
	return fmt.Sprintf("%s The best is %s, on %s.", obstacles[k.Obstacle], long(best.Latency), output.Count(best.Used, "worker"))
}

func workers(k capacity.KindSizing, target float64) Section {
	s := Section{
		Title: "Computed latency with each number of " + k.Kind, Text: []string{conclusion(k)},
		Heads: []string{"workers", "used", "latency", "network", "shards", "shards each", "memory each", "target"},
	}
	latency := plot{title: "computed latency, by " + basis(k.Assumed) + " times", across: "workers of " + k.Kind, unit: millis, target: target}
	longest := 0.0
	for _, p := range k.Points {
		longest = max(longest, p.Latency)
	}
	for _, p := range k.Points {
		q := point{label: strconv.Itoa(p.Workers), value: p.Latency, absent: p.Latency == 0, missed: !p.Meets}
		if p.Workers == k.Least {
			q.mark = "least"
		}
		latency.points = append(latency.points, q)
		if p.Used == 0 {
			s.row(q.label, nothing, nothing, nothing, nothing, nothing, nothing, "does not fit")
		} else {
			s.row(q.label, strconv.Itoa(p.Used), millis(p.Latency), millis(p.Network), strconv.Itoa(p.Shards), strconv.Itoa(p.MostShards), output.Bytes(p.MemoryBytes), outcome(p))
		}
		if longest > 0 {
			s.Bars = append(s.Bars, strings.Repeat("█", int(math.Ceil(barWidth*(p.Latency/longest)))))
		}
	}
	if slices.ContainsFunc(k.Points, func(p capacity.OneProof) bool { return p.Frugal }) {
		s.Text = append(s.Text, "One worker has the memory only for frugal mode, which takes longer. Workers that are too few for a normal split may join it.")
	}
	if k.Losses != nil {
		s.Text = append(s.Text, "These latencies are without losses, but the target is compared with the latencies with losses.")
	}
	if k.Lack != "" {
		s.Text = append(s.Text, "A cluster of this kind would refuse the job: "+k.Lack+".")
	} else if k.Needed > 1 {
		s.Text = append(s.Text, fmt.Sprintf("The job fits no single worker, and needs a group of at least %d.", k.Needed))
	}
	if longest > 0 {
		s.plots = []drawing{latency}
	}
	return s
}

func conclusion(k capacity.KindSizing) string {
	if k.Least == 0 {
		return "No number of workers meets the target. " + whyMissed(k)
	}
	text := fmt.Sprintf("The least number of workers that meets the target is %d", k.Least)
	if k.CostPerHour > 0 {
		text += fmt.Sprintf(", at a cost of %s per hour", money(k.CostPerHour))
	}
	return text + "."
}

func outcome(p capacity.OneProof) string {
	text := "missed"
	if p.Meets {
		text = "met"
	}
	if p.Frugal {
		return "frugal mode, " + text
	}
	return text
}
