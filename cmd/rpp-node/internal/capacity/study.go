package capacity

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"runtime"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/monitor/load"
)

// waysToRates is the remedy when the times of a device are missing.
const waysToRates = "measure your circuit or a built-in family with 'rpp-node capacity measure NAME -o rates.jsonl' and add " +
	"--rates rates.jsonl, use a cluster's times with --rates live"

// Chance sets the random seed, and the number of runs that make a figure.
type Chance struct {
	Seed  uint64
	Seeds int
}

func (c Chance) check(jobs int) error {
	switch {
	case c.Seeds < seedsMin || c.Seeds > seedsMax:
		return refuse("%d seeds, but the number must be from %d to %d", c.Seeds, seedsMin, seedsMax)
	case jobs*c.Seeds > workMax:
		return refuse("%d jobs with %d seeds exceed the limit of %d simulated jobs: choose a shorter period or fewer seeds", jobs, c.Seeds, workMax)
	}
	return nil
}

// addRuns adds runs until there are count of them, and executes the new runs in parallel. A run's randomness depends
// only on the seed and on its index, so the result does not depend on the number of cores.
func (c Chance) addRuns(ctx context.Context, runs []outcome, count int, s *setup, l randomness) []outcome {
	var running sync.WaitGroup
	more, cores := make([]outcome, max(count-len(runs), 0)), make(chan struct{}, runtime.GOMAXPROCS(0))
	for i := range more {
		cores <- struct{}{}
		running.Go(func() {
			more[i] = s.simulate(ctx, l, c.Seed, uint64(len(runs)+i))
			<-cores
		})
	}
	running.Wait()
	return append(runs, more...)
}

// Question holds the inputs of a simulation, a plan or a sizing.
type Question struct {
	Load *load.Recording
	// Rates supplies the proving times and the delays, and the backtest uses it too. It may be the same as Load.
	Rates *load.Recording
	// If Fleet is nil, the last fleet of Rates is used.
	Fleet *Fleet
	// Circuit is nil unless the load has the jobs of a user's circuit from Circuit.AddTo, or the question is for Size.
	Circuit *Circuit
	// Link is the speed of one connection from a caller to a worker in bits a second, or 0 if it is not stated.
	Link float64
	// WorkerLink is the speed of the links between workers in bits a second, or 0 for the speed that the scheduler assumed.
	WorkerLink float64
	// LossRate is the share of the devices that are taken away in an hour, for the kinds that state no rate.
	LossRate float64
	Chance
	// Trying is called before a fleet is simulated, so that the caller can show progress. It must not be nil.
	Trying func(fleet string)
}

// study simulates fleets for one question. All fleets have the same kinds, so a fleet is a list of counts in the order
// of Fleet.Kinds. Once ctx has ended, runs stop early, and the study's figures must be discarded.
type study struct {
	Question
	ctx      context.Context
	demand   *demand
	omitted  int // It counts the jobs that withoutHopeless has removed from the load.
	measured *measured
	labels   labels
	models   []*model // There is one model for each kind.
	played   map[string][]outcome
	fleets   [][]int // These fleets have runs with ofBoth, by which a plan decides.
	ceilings []int   // Each kind's curve ends at its ceiling, unless the list is nil.
}

func newStudy(ctx context.Context, q Question) (s *study, err error) {
	if err := q.check(len(q.Load.Jobs)); err != nil {
		return nil, err
	}
	s = &study{Question: q, ctx: ctx, measured: measure(q.Rates), played: map[string][]outcome{}}
	s.Load, s.omitted = withoutHopeless(q.Load, s.hasTime)
	s.demand, err = demandOf(s.Load)
	if err != nil {
		return nil, err
	}
	if q.Circuit != nil {
		q.Circuit.completeAll(s.demand)
	}
	if err := s.settleKinds(s.demand.jobKinds); err != nil {
		return nil, err
	}
	return s, s.checkLosses()
}

// hasTime reports whether every kind of the fleet has a usable time for a job kind.
func (s *study) hasTime(job jobKind) bool {
	return !slices.ContainsFunc(cmp.Or(s.Fleet, s.measured.fleet()).Kinds, func(k Kind) bool {
		_, err := s.measured.model(&k, []jobKind{job})
		return err != nil
	})
}

// settleKinds chooses the fleet's kinds, and builds a model of each kind with the times of all job kinds.
func (s *study) settleKinds(jobKinds []jobKind) error {
	s.labels = s.knownLabels()
	if s.Fleet == nil {
		s.Fleet = s.measured.fleet()
	}
	if n := len(s.Fleet.Kinds); n == 0 {
		return refuse("no proving times are known for any device: %s, or enter times in a file for --fleet (simulate) or --prices (plan)", waysToRates)
	} else if n > kindsMax {
		return refuse("%d kinds of device were recorded, but the number must be from 1 to %d: describe them with --fleet, or "+
			"pass a recording with --rates", n, kindsMax)
	}
	if s.Circuit != nil {
		s.Circuit.settleFeed(s.Link, s.measured.callerBits(s.Link))
	}
	for _, k := range s.Fleet.Kinds {
		m, err := s.measured.model(&k, jobKinds)
		if err != nil {
			return err
		}
		for number, job := range jobKinds {
			if err := m.addFeed(number, job, s.feedOf(number, job)); err != nil {
				return err
			}
		}
		s.models = append(s.models, m)
	}
	return nil
}

// limits returns statedLimits, with the speed between workers reduced to what one connection can reach.
func (s *study) limits() load.Limits {
	l := s.statedLimits()
	l.SplitBytes = connectionBytes(l.SplitBytes)
	return l
}

// statedLimits returns the scheduler's recorded limits, with the changes that the question makes.
func (s *study) statedLimits() load.Limits {
	l := s.Fleet.over(recordedLimits(s.Load, s.Rates))
	l.SplitBytes = cmp.Or(s.WorkerLink/8, l.SplitBytes)
	return l
}

func (s *study) counts(of func(*Kind) int) (counts []int) {
	for _, k := range s.Fleet.Kinds {
		counts = append(counts, of(&k))
	}
	return counts
}

// withCount returns a copy of a fleet in which one kind has another count.
func withCount(counts []int, kind, count int) []int {
	counts = slices.Clone(counts)
	counts[kind] = count
	return counts
}

// cost returns the price of a fleet for one hour. It adds whole millionths, so that rounding errors cannot make one of
// two equally expensive fleets look cheaper.
func (s *study) cost(counts []int) (sum float64) {
	for i, k := range s.Fleet.Kinds {
		sum += math.Round(k.Price*1e6) * float64(counts[i])
	}
	return sum / 1e6
}

func runKey(counts []int, l randomness) string { return fmt.Sprint(counts, l) }

// runs returns the first count runs of a fleet. It caches them, because a search asks about the same fleet many times.
func (s *study) runs(counts []int, l randomness, count int) []outcome {
	key := runKey(counts, l)
	if len(s.played[key]) < count {
		if l == ofBoth && len(s.played[key]) == 0 {
			s.fleets = append(s.fleets, slices.Clone(counts))
		}
		s.Trying(s.devices(counts).String())
		s.played[key] = s.addRuns(s.ctx, s.played[key], count, s.setup(s.demand, counts), l)
	}
	return s.played[key][:count]
}

// setup returns the inputs of a run in which a fleet handles the load d.
func (s *study) setup(d *demand, counts []int) *setup {
	set := &setup{demand: d, delays: s.measured.delays, limits: s.limits(), linkRate: connectionBytes(s.WorkerLink / 8)}
	for i, k := range s.Fleet.Kinds {
		for range counts[i] {
			set.lifetimes = append(set.lifetimes, deviceLifetime{model: s.models[i], from: time.Duration(k.ReadyAfter), spot: s.spotOf(&k)})
		}
	}
	return set
}
