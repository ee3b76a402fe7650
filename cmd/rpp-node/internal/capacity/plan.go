package capacity

import (
	"cmp"
	"context"
	"slices"
	"sort"

	"rpp-node/prover/platform/plaintext"
	"rpp-node/scheduler"
)

// Target holds the limits that a fleet must meet. They are compared with the upper ends of the fleet's intervals.
type Target struct {
	Class   string  `json:"class"` // P95 applies to the jobs of this class, which may be "all".
	P95     float64 `json:"p95_ms"`
	Refused float64 `json:"refused"` // This share applies to all jobs, whatever Class is.
}

// FleetPlan describes the cheapest fleet that meets a target. If no fleet does, Wanted is nil, and Simulation describes
// the largest permitted fleet.
type FleetPlan struct {
	Target Target  `json:"target"`
	Wanted Devices `json:"wanted"`
	*Simulation
	Cheaper *Forecast `json:"next_cheaper"` // It is nil if no permitted fleet costs less.
	Misses  []Miss    `json:"misses"`       // They belong to Cheaper, or to the largest fleet if Wanted is nil.
	Tried   []Trial   `json:"tried"`
}

// Miss is a part of the target that a fleet breaks: "p95_ms" or "refused".
type Miss struct {
	What string  `json:"what"`
	High float64 `json:"high"`
}

// search finds the cheapest fleet that meets a target. It assumes that adding a device never makes a fleet worse. It
// can therefore bisect the count of a kind, and need not simulate a fleet that is contained in a fleet that fails.
type search struct {
	*study
	Target
	class       int
	least, most []int
}

// Choose returns the cheapest fleet that meets the target. It starts with any fleet that meets the target, and replaces
// it with a cheaper rival until no rival meets the target.
func Choose(ctx context.Context, q Question, t Target) (*FleetPlan, error) {
	s, err := newSearch(ctx, q, t)
	if err != nil {
		return nil, err
	}
	p := &FleetPlan{Target: s.Target, Misses: []Miss{}}
	best := s.first()
	if best == nil {
		p.Simulation = s.judged(s.most)
		p.Misses, p.Tried = s.misses(p.Fleet), s.trials()
		return p, ctx.Err()
	}
	var rivals [][]int
	for {
		if rivals, err = s.rivals(s.cost(best)); err != nil {
			return nil, err
		}
		i := slices.IndexFunc(rivals, s.meets)
		if i < 0 {
			break
		}
		best = s.shrink(rivals[i])
	}
	p.Wanted, p.Simulation = s.devices(best), s.judged(best)
	if len(rivals) > 0 {
		p.Cheaper = s.forecast(rivals[0])
		p.Misses = s.misses(p.Cheaper)
	}
	p.Tried = s.trials()
	return p, ctx.Err()
}

func newSearch(ctx context.Context, q Question, t Target) (*search, error) {
	st, err := newStudy(ctx, q)
	if err != nil {
		return nil, err
	}
	t.Class = folded(t.Class)
	s := &search{study: st, Target: t, class: all, least: st.counts(func(k *Kind) int { return k.Min }), most: st.counts((*Kind).most)}
	st.ceilings = s.most
	if t.Class != className(all) {
		c, ok := scheduler.ClassNamed(t.Class)
		s.class = int(c)
		if !ok || observed(st.Load).classes[c].Jobs == 0 {
			return nil, refuse("the load has no job of class %s: the classes are all, consensus, state, pruning and transaction", plaintext.Quote(t.Class))
		}
	}
	for i, k := range s.Fleet.Kinds {
		if s.least[i] < s.most[i] && k.Price < 1e-6 {
			return nil, refuse("kind %s has no price: set its price, or set min and max to the same value", plaintext.Quote(k.Name))
		}
	}
	if n := total(s.most); n == 0 || n > devicesMax {
		return nil, refuse("the max values of all kinds add up to %d, but the total must be from 1 to %d", n, devicesMax)
	}
	return s, nil
}

// meets reports whether the forecast of a fleet has no misses. Most fleets fail after a few runs, so it adds runs
// gradually, and stops as soon as so many exceed the target that the interval must exceed it too.
func (s *search) meets(counts []int) bool {
	if total(counts) == 0 || s.ctx.Err() != nil {
		return false
	}
	for n := 0; n < s.Seeds; {
		n = min(max(2*n, edge(s.Seeds)), s.Seeds)
		broken := func(g gauge, limit float64) bool {
			return len(slices.DeleteFunc(g.read(s.runs(counts, ofBoth, n)), func(v float64) bool { return v <= limit })) >= edge(s.Seeds)
		}
		if broken(p95(s.class), s.P95) || broken(refused(all), s.Refused) {
			return false
		}
	}
	return len(s.misses(s.forecast(counts))) == 0
}

func (s *search) misses(f *Forecast) []Miss {
	judged := f.All
	for _, c := range f.Classes {
		if c.Class == s.Class {
			judged = c
		}
	}
	return s.missed(judged.P95, f.All.Refused)
}

// missed compares the upper ends of a fleet's intervals with the target.
func (s *search) missed(p95, refused Figure) []Miss {
	list := []Miss{}
	if p95.High > s.P95 || p95.Value == 0 {
		list = append(list, Miss{"p95_ms", p95.High})
	}
	if refused.High > s.Refused {
		list = append(list, Miss{"refused", refused.High})
	}
	return list
}

// judged returns the simulation of a fleet, with a verdict for every point of its curves.
func (s *search) judged(counts []int) *Simulation {
	out := s.simulation(counts, s.class)
	for kind, c := range out.Curves {
		for i := range c.Points {
			fleet := withCount(counts, kind, c.Points[i].Count)
			latency, refusals := s.figure(fleet, p95(s.class)), s.figure(fleet, refused(all))
			c.Points[i].Verdict = &Verdict{latency.Interval, refusals.Interval, s.missed(latency, refusals)}
		}
	}
	return out
}

// first returns the fleet with which the search starts, or nil if even the largest fleet misses the target. It prefers
// the cheapest fleet that adds devices of only one kind to the minimum, and otherwise shrinks the largest fleet.
func (s *search) first() (best []int) {
	for kind := range s.least {
		for more, fleet := 0, s.least; more == 0 || fleet[kind] < s.most[kind]; more = max(2*more, 1) {
			if fleet = withCount(s.least, kind, min(s.least[kind]+more, s.most[kind])); best != nil && s.cost(fleet) >= s.cost(best) {
				break
			}
			if s.meets(fleet) {
				best = s.shrink(fleet)
				break
			}
		}
	}
	if best == nil && s.meets(s.most) {
		return s.shrink(s.most)
	}
	return best
}

// shrink removes as many devices as possible from a fleet that meets the target, one kind after another.
func (s *search) shrink(fleet []int) []int {
	for kind, least := range s.least {
		fleet = withCount(fleet, kind, least+sort.Search(fleet[kind]-least, func(n int) bool { return s.meets(withCount(fleet, kind, least+n)) }))
	}
	return fleet
}

// rivals returns the fleets that are cheaper than cost and cannot gain a device without reaching it, the most expensive
// first. Every other cheaper fleet is contained in one of them, so if no rival meets the target, no cheaper fleet does.
func (s *search) rivals(cost float64) (list [][]int, err error) {
	grows := func(fleet []int, kind int) bool {
		return fleet[kind] < s.most[kind] && s.cost(withCount(fleet, kind, fleet[kind]+1)) < cost
	}
	looks := 1000 * rivalsMax
	var walk func(fleet []int, from int)
	walk = func(fleet []int, from int) {
		full := true
		for kind := 0; kind < len(fleet) && looks > 0; kind++ {
			if looks--; grows(fleet, kind) {
				if full = false; kind >= from {
					walk(withCount(fleet, kind, fleet[kind]+1), kind)
				}
			}
		}
		if full && total(fleet) > 0 && s.cost(fleet) < cost {
			list = append(list, fleet)
		}
	}
	if walk(s.least, 0); looks <= 0 || len(list) > rivalsMax {
		return nil, refuse("too many fleets cost less than %g to compare them all (the limit is %d): list fewer kinds, or narrow their ranges with min and max", cost, rivalsMax)
	}
	slices.SortStableFunc(list, func(a, b []int) int { return cmp.Compare(s.cost(b), s.cost(a)) })
	return list, nil
}

// Trial is a fleet that was simulated for a plan.
type Trial struct {
	Devices     Devices `json:"devices"`
	CostPerHour float64 `json:"cost_per_hour"`
	// P95 is the median over the runs, for the target's class. It is 0 if no job of that class is released.
	P95 float64 `json:"p95_ms"`
	// Runs is less than the number of seeds if the first runs already showed that the fleet misses the target.
	Runs    int     `json:"runs"`
	Verdict Verdict `json:"verdict"`
}

// trials lists the simulated fleets that the plan may choose, the cheapest first. It uses only runs that exist.
func (s *search) trials() (list []Trial) {
	for _, counts := range s.fleets {
		runs := s.played[runKey(counts, ofBoth)]
		if !s.allows(counts) {
			continue
		}
		figure := func(g gauge) Figure {
			if len(s.played[runKey(counts, ofService)]) == s.Seeds && len(runs) == s.Seeds {
				return s.figure(counts, g)
			}
			values := g.read(runs)
			if len(values) == 0 {
				return Figure{}
			}
			return Figure{Value: g.median(runs), Interval: Interval{slices.Min(values), slices.Max(values)}}
		}
		latency, refusals := figure(p95(s.class)), figure(refused(all))
		list = append(list, Trial{
			Devices: s.devices(counts), CostPerHour: s.cost(counts), P95: latency.Value, Runs: len(runs),
			Verdict: Verdict{latency.Interval, refusals.Interval, s.missed(latency, refusals)},
		})
	}
	slices.SortStableFunc(list, func(a, b Trial) int { return cmp.Compare(a.CostPerHour, b.CostPerHour) })
	return list
}

// allows reports whether every count lies between its kind's min and max.
func (s *search) allows(counts []int) bool {
	for kind, count := range counts {
		if count < s.least[kind] || count > s.most[kind] {
			return false
		}
	}
	return true
}
