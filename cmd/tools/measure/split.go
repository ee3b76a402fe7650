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

// splitProofs is the default number of later proofs.
const splitProofs = 2

// These aims hold on every machine. No proof may take much longer than on one worker, and a prediction may be wrong by a quarter.
const slowestRatioMax, predictionErrorMax = 1.05, 0.25

// These figures describe all proofs of a measurement.
const slowestFigure, errorFigure = "slowest", "prediction-error"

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
		Needs: []string{needLinux}, Default: runtime.GOOS == "linux", Pairs: splitProofs, MaxPairs: splitProofs, ofBase: c.Paired, sample: c.sample,
	}
	for _, kind := range []string{onlyFirst, onlyLater} {
		if c.Only == "" || c.Only == kind {
			m.Figures = append(m.Figures, c.figures(kind)...)
		}
	}
	if !c.Paired {
		m.Figures = append(m.Figures,
			figure{Name: slowestFigure, About: "latency of the slowest proof ÷ such a proof on one worker", Aim: slowestRatioMax},
			figure{Name: errorFigure, About: "error of a prediction ÷ the measured ratio", Aim: predictionErrorMax})
	}
	return m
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
		latency.Worse = neither // A cluster gives only one sample.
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
	clusters := map[string]*splitCluster{}
	slowest := 0.0
	// prove makes a side's next proof. A cluster for later proofs stays, and the idle cluster disturbs both sides alike.
	prove := func(role string, pair int) (run splitRun, err error) {
		work := func(s *session) error {
			if clusters[role] == nil || c.Only == onlyFirst {
				name := fmt.Sprint(role, "-", pair+1)
				if clusters[role], err = c.startSplitCluster(s, name, programs[role], c.workers, c.shareOf(c.workers)); err != nil {
					return fmt.Errorf("start the cluster of the %s: %w", role, err)
				}
			}
			if c.Only == onlyLater {
				if err := clusters[role].warmUp(c.shape.stem); err != nil {
					return fmt.Errorf("warm up the cluster of the %s: %w", role, err)
				}
			}
			if run, err = clusters[role].prove(c.shape); err == nil {
				s.record(run)
				slowest = max(slowest, run.OfAlone)
			}
			return err
		}
		if c.Only == onlyFirst {
			err = s.within(work)
		} else {
			err = work(s)
		}
		return run, err
	}
	proofs := count
	if c.Only == "" {
		proofs++
	}
	for i := range proofs {
		s.progress(done + min(i, count-1))
		more, err := c.samplePair(done+i, prove)
		if err != nil {
			return samples, err
		}
		samples = append(samples, more...)
	}
	return append(samples, paired.Sample{Name: slowestFigure, Value: slowest}), nil
}

func (c splitCase) samplePair(pair int, prove func(role string, pair int) (splitRun, error)) ([]paired.Sample, error) {
	if !c.Paired {
		run, err := prove("subject", pair)
		return []paired.Sample{
			{Name: run.kind(), Value: run.measured()},
			{Name: run.kind() + "-predicted", Value: run.Predicted},
			{Name: errorFigure, Value: run.predictionError()},
		}, err
	}
	roles := []string{"subject", "base"}
	if !paired.SubjectFirst(pair) {
		slices.Reverse(roles)
	}
	times := map[string]paired.Times{}
	for _, role := range roles {
		run, err := prove(role, pair)
		if err != nil {
			return nil, err
		}
		times[role] = paired.Times{run.kind(): time.Duration(run.Seconds * float64(time.Second))}
	}
	return paired.Samples(times["subject"], times["base"]), nil
}
