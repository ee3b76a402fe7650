package main

import (
	"fmt"
	"runtime"
	"slices"
	"time"

	"rpp-node/prover/platform/testenv/paired"
)

// The measurements split-* time a real cluster of up to 16 workers on a few cores. Every worker is slowed down by the same
// factor, so each has a core of its own, and a latency shrinks by that factor to the latency of workers at full speed.

var splitWorkers = []int{2, 4, 8, 16}

// slowestRatioMax holds on every machine: no proof may take much longer than on one worker.
const slowestRatioMax = 1.05

// slowestFigure describes all proofs of a measurement.
const slowestFigure = "slowest"

// A splitCase is one shape on some workers.
type splitCase struct {
	splitOptions
	shape   *splitShape
	workers int
}

func (o splitOptions) measurements(shapes []*splitShape) []measurement {
	var all []measurement
	for _, shape := range shapes {
		for _, workers := range splitWorkers {
			all = append(all, splitCase{o, shape, workers}.measurement())
		}
	}
	return append(all, o.controlMeasurement())
}

func (c splitCase) measurement() measurement {
	m := measurement{
		Name: fmt.Sprintf("split-%s-%d", c.shape.name, c.workers), About: fmt.Sprintf("%s on %d slowed workers", c.shape.about, c.workers),
		Needs: []string{needLinux}, Default: runtime.GOOS == "linux", Pairs: minSamples, MaxPairs: minSamples, ofBase: c.Paired, sample: c.sample,
	}
	for _, kind := range c.kinds() {
		m.Figures = append(m.Figures, c.figures(kind)...)
	}
	if !c.Paired {
		m.Figures = append(m.Figures, figure{Name: slowestFigure, About: "latency of the slowest proof ÷ such a proof on one worker", Aim: slowestRatioMax})
	}
	return m
}

// kinds returns the kinds of proof that a cluster makes, in their order.
func (c splitCase) kinds() []string {
	if c.Only != "" {
		return []string{c.Only}
	}
	return []string{onlyFirst, onlyLater}
}

func (c splitCase) figures(kind string) []figure {
	if c.Paired {
		return []figure{{Name: kind, About: "latency of a " + kind + " proof"}}
	}
	place := func(row string) cell {
		if !c.isStandard() {
			return cell{}
		}
		return cellOf("split-"+c.shape.name, kind+" proof | "+row, fmt.Sprint(c.workers, " workers"))
	}
	latency := figure{Name: kind, About: "latency of a " + kind + " proof ÷ such a proof on one device", OfMachine: true, Cell: place("measured")}
	predicted := figure{Name: kind + "-predicted", About: "the scheduler's prediction of that ratio", Worse: neither, Cell: place("predicted")}
	if kind == onlyFirst {
		latency.Worse = neither // All samples are divided by the time of a single whole proof.
	}
	return []figure{latency, predicted}
}

func (c splitCase) sample(s *session, done, count int) (samples []paired.Sample, err error) {
	subject, err := s.subject()
	if err != nil {
		return nil, err
	}
	programs := map[string]string{"subject": subject}
	if c.Paired {
		if programs["base"], err = s.base(); err != nil {
			return nil, err
		}
	}
	if err := c.shape.prepare(s, c.splitOptions, subject); err != nil {
		return nil, err
	}
	// A cluster has only one first proof, so each sample of a first proof needs new clusters.
	pairsOfCluster := 1
	if c.Only == onlyLater {
		pairsOfCluster = count
	}
	slowest := 0.0
	for first := done; first < done+count; first += pairsOfCluster {
		err := s.within(func(s *session) error {
			round := splitRound{splitCase: c, s: s, programs: programs, clusters: map[string]*splitCluster{}}
			more, err := round.samplePairs(first, pairsOfCluster)
			samples = append(samples, more...)
			slowest = max(slowest, round.slowest)
			return err
		})
		if err != nil {
			return samples, err
		}
	}
	return append(samples, paired.Sample{Name: slowestFigure, Value: slowest}), nil
}

// A splitRound has one cluster for each role, which ends with the session. The idle cluster disturbs both sides alike.
type splitRound struct {
	splitCase
	s        *session
	programs map[string]string        // by role
	clusters map[string]*splitCluster // by role
	slowest  float64                  // the highest latency so far ÷ that of one worker
}

func (r *splitRound) samplePairs(done, count int) (samples []paired.Sample, err error) {
	for pair := done; pair < done+count; pair++ {
		r.s.progress(pair)
		for range r.kinds() {
			more, err := r.samplePair(pair)
			if err != nil {
				return samples, err
			}
			samples = append(samples, more...)
		}
	}
	return samples, nil
}

func (r *splitRound) samplePair(pair int) ([]paired.Sample, error) {
	if !r.Paired {
		run, err := r.prove("subject", pair)
		return []paired.Sample{{Name: run.kind(), Value: run.measured()}, {Name: run.kind() + "-predicted", Value: run.Predicted}}, err
	}
	roles := []string{"subject", "base"}
	if !paired.SubjectFirst(pair) {
		slices.Reverse(roles)
	}
	times := map[string]paired.Times{}
	for _, role := range roles {
		run, err := r.prove(role, pair)
		if err != nil {
			return nil, err
		}
		times[role] = paired.Times{run.kind(): time.Duration(run.Seconds * float64(time.Second))}
	}
	return paired.Samples(times["subject"], times["base"]), nil
}

// prove makes a role's next proof, and starts its cluster if necessary.
func (r *splitRound) prove(role string, pair int) (run splitRun, err error) {
	if r.clusters[role] == nil {
		name := fmt.Sprint(role, "-", pair+1)
		if r.clusters[role], err = r.startSplitCluster(r.s, name, r.programs[role], r.workers, r.shareOf(r.workers)); err != nil {
			return run, fmt.Errorf("start the cluster of the %s: %w", role, err)
		}
	}
	if r.Only == onlyLater {
		if err := r.clusters[role].warmUp(r.shape.stem); err != nil {
			return run, fmt.Errorf("warm up the cluster of the %s: %w", role, err)
		}
	}
	if run, err = r.clusters[role].prove(r.shape); err != nil {
		return run, err
	}
	r.s.record(run)
	r.slowest = max(r.slowest, run.OfAlone)
	return run, nil
}
