package capacitypage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"rpp-node/cmd/rpp-node/internal/capacity"
	"rpp-node/cmd/rpp-node/internal/output"
)

// OfSimulation says what a fleet makes of a load.
func OfSimulation(s *capacity.Simulation) *Page {
	p := &Page{Title: "Capacity simulation", Headline: summary(s.Fleet) + unmeasured(s.Times)}
	var curves []Section
	for _, c := range s.Curves {
		curves = append(curves, curve(c, s.Fleet.Devices[c.Kind]))
	}
	return p.addAnswer(slices.Concat(fleetLosses(s), briefTimes(s.Times)), s.Notes, s.Assumptions).details(s, curves...)
}

// OfPlan says which fleet to have.
func OfPlan(plan *capacity.FleetPlan) *Page {
	t := plan.Target
	text := []string{fmt.Sprintf("Target: in 9 of 10 runs, the p95 latency of %s jobs is at most %s, and at most %s of jobs are refused.", t.Class, millis(t.P95), percent(t.Refused))}
	p := &Page{Title: "Capacity plan", Headline: "Use " + plan.Fleet.Devices.String() + "."}
	if cost := plan.Fleet.CostPerHour; cost > 0 {
		p.Headline = fmt.Sprintf("Use %s, at a cost of %s per hour.", plan.Fleet.Devices, money(cost))
	}
	switch {
	case plan.Wanted == nil:
		p.Headline = "No fleet of these kinds meets the target."
		text = append(text, "The largest fleet is "+summary(plan.Fleet)+misses(plan.Misses))
	case plan.Cheaper == nil:
		text = append(text, "The cheapest possible fleet meets the target: "+summary(plan.Fleet))
	default:
		text = append(text, "The cheapest fleet that meets the target is "+summary(plan.Fleet), "The next cheaper fleet is "+summary(plan.Cheaper)+misses(plan.Misses))
	}
	p.Headline += unmeasured(plan.Times)
	text = slices.Concat(text, fleetLosses(plan.Simulation), briefTimes(plan.Times))
	return p.addAnswer(text, plan.Notes, plan.Assumptions).details(plan.Simulation, fleets(plan))
}

// unmeasured qualifies a headline if a time is extrapolated. That holds for kinds that the answer does not use too,
// because such a time may be the reason.
func unmeasured(times []capacity.Time) string {
	if slices.ContainsFunc(times, func(t capacity.Time) bool { return t.Basis == capacity.Extrapolated }) {
		return " This answer rests on a time that is extrapolated, not measured, and may be wrong by a factor of two."
	}
	return ""
}

func summary(f *capacity.Forecast) string {
	text := fmt.Sprintf("%s, based on %s times: p95 %s, %s refused, %s busy", f.Devices, basis(f.Assumed), millis(f.All.P95.Value), percent(f.All.Refused.Value), percent(f.Busy.Value))
	if f.CostPerHour > 0 {
		text += fmt.Sprintf("; it costs %s per hour and %s per proof", money(f.CostPerHour), money(f.CostPerProof))
	}
	return text + "."
}

func misses(list []capacity.Miss) string {
	var words []string
	for _, m := range list {
		switch {
		case m.What == "refused":
			words = append(words, "up to "+percent(m.High)+" refused")
		case m.High == 0:
			words = append(words, "no released job of this class")
		default:
			words = append(words, "a p95 of up to "+millis(m.High))
		}
	}
	return " It misses the target with " + strings.Join(words, " and ") + "."
}

// details adds the sections that compare the fleet with other fleets, and then what the answer rests on.
func (p *Page) details(s *capacity.Simulation, comparisons ...Section) *Page {
	p.add(comparisons...)
	if s.Circuit != nil {
		p.add(caller(s.Caller, "the p95 of its class of jobs"), ownCircuit(s.Circuit))
	}
	return p.add(figures(s), model(s.Model), times(s.Times))
}

func ownCircuit(c *capacity.Circuit) Section {
	var heights []string
	for _, h := range c.LogHeights {
		heights = append(heights, fmt.Sprintf("2^%d", h))
	}
	traces := "stored"
	if c.Attached {
		traces = "attached"
	}
	s := Section{
		Title: "One job of your circuit", Heads: []string{"figure", "value"},
		Text: []string{"These figures are computed from the definition, not measured."},
	}
	s.row("rows", strings.Join(heights, ", "))
	s.row("work", fmt.Sprintf("%d cells", c.Cells))
	s.row("memory", output.Bytes(c.MemoryBytes))
	if h := c.SplitProfile; h.Blocks > 0 {
		s.row("split", fmt.Sprintf("%s, %s repeated work, %s to each helper", output.Count(h.Blocks, "block"), percent(h.Repeated), output.Bytes(h.WireBytes)))
	}
	s.row("traces", output.Bytes(uint64(c.TraceBytes))+", "+traces)
	if c.Feed > 0 {
		s.row("feed", millis(c.Feed))
	}
	s.row("security", fmt.Sprintf("%d bits proven, %d conjectured", int(c.ProvenBits), int(c.ConjecturedBits)))
	if c.SecurityWarning != "" {
		s.Text = append(s.Text, "Warning: "+c.SecurityWarning)
		s.Essential = true
	}
	return s
}

func figures(sim *capacity.Simulation) Section {
	f := sim.Fleet
	s := Section{
		Title: "Prediction",
		Text: []string{fmt.Sprintf("%s in %s, simulated with %s. Each interval contains 80%% of the outcomes.",
			output.Count(f.All.Jobs, "job"), lasting(sim.Seconds), output.Count(sim.Seeds, "seed"))},
		Heads: []string{"figure", "median", "interval", "by arrivals", "by service times"},
	}
	if f.Assumed {
		s.Title = "Results if the assumed times are correct"
	}
	row := func(name string, f capacity.Figure, unit func(float64) string) {
		s.row(name, unit(f.Value), between(f.Interval, unit), between(f.Arrivals, unit), between(f.Service, unit))
	}
	class := func(name string, c capacity.Class) {
		row(name+"p50", c.P50, millis)
		row(name+"p95", c.P95, millis)
		row(name+"p99", c.P99, millis)
		row(name+"refused", c.Refused, percent)
	}
	class("", f.All)
	row("busy", f.Busy, percent)
	row("longest queue", f.Queue, number)
	row("proofs an hour", f.ProofsPerHour, number)
	if len(f.Classes) > 1 {
		for _, c := range f.Classes {
			class(c.Class+" ", c)
		}
	}
	return s
}

func model(b *capacity.Backtest) Section {
	return Section{Title: "Error of the model", Text: []string{ModelError(b)}}
}

// ModelError compares the simulation of a recording with what was recorded. b may be nil.
func ModelError(b *capacity.Backtest) string {
	if b == nil {
		return "The model has not been checked against real results. The check needs a recording with at least ten proofs."
	}
	return fmt.Sprintf("The error of p95 is %s. Simulating the recording with its own devices gives a p95 of %s with %s refused. "+
		"The recorded values were %s and %s.",
		signed(b.Error), millis(b.SimulatedP95), percent(b.SimulatedRefused), millis(b.Observed.P95), percent(b.Observed.Refused))
}

func times(list []capacity.Time) Section {
	s := Section{Title: "Time per proof", Heads: []string{"kind", "job", "mean", "p95", "source"}}
	for _, t := range list {
		s.row(t.Kind, t.Label, millis(t.Mean), millis(t.P95), basis(t.Assumed)+" ("+origin(t)+")")
	}
	return s
}

// briefTimes gives the times on which an answer rests, in at most one line.
func briefTimes(list []capacity.Time) []string {
	if len(list) == 0 {
		return nil
	}
	byMean := func(a, b capacity.Time) int { return cmp.Compare(a.Mean, b.Mean) }
	least, most := slices.MinFunc(list, byMean), slices.MaxFunc(list, byMean)
	if len(list) == 1 {
		return []string{fmt.Sprintf("One proof of %s takes %s on %s; this time is %s (%s).", most.Label, millis(most.Mean), most.Kind, basis(most.Assumed), origin(most))}
	}
	measured := slices.DeleteFunc(slices.Clone(list), func(t capacity.Time) bool { return t.Assumed })
	return []string{fmt.Sprintf("One proof takes from %s for %s on %s to %s for %s on %s. Measured times: %d of %d.",
		millis(least.Mean), least.Label, least.Kind, millis(most.Mean), most.Label, most.Kind, len(measured), len(list))}
}

// origin says where a time comes from.
func origin(t capacity.Time) string {
	if t.Basis != capacity.Extrapolated && t.Basis != capacity.Interpolated {
		return t.Source
	}
	if t.Fixed == 0 {
		return fmt.Sprintf("%s: %s", t.Basis, t.Source)
	}
	return fmt.Sprintf("%s, with a fixed cost of %s: %s", t.Basis, millis(t.Fixed), t.Source)
}
