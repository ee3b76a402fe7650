package main

import (
	"errors"
	"runtime"
	"slices"
	"sync"

	"rpp-node/prover/platform/testenv/paired"
	"rpp-node/prover/usercircuit/shapetest"
)

// controlLogRows is the height of the control's shape A. The whole proof then takes about as long as one device's part of a split.
const controlLogRows = 13

// controlMeasurement measures the cost of the slowing: processes that take turns on a core evict each other's data from its caches.
func (o splitOptions) controlMeasurement() measurement {
	shape := &splitShape{name: "control", about: "a small shape A", files: withLogRows(shapetest.A, controlLogRows).Files}
	f := figure{Name: "cpu", About: "CPU time of a whole proof on a slowed device ÷ on a device at full speed", Worse: neither}
	if o.isStandard() {
		f.Cell = cellOf("split-control", "16 slowed devices that each make a whole proof", "CPU time ÷ one device at full speed")
	}
	return measurement{
		Name: "split-control", About: "the cost of slowing 16 workers down", Figures: []figure{f},
		Needs: []string{needLinux}, Default: runtime.GOOS == "linux", Pairs: minSamples, MaxPairs: minSamples,
		sample: func(s *session, done, count int) ([]paired.Sample, error) {
			return o.sampleControl(s, shape, done, count)
		},
	}
}

func (o splitOptions) sampleControl(s *session, shape *splitShape, done, count int) ([]paired.Sample, error) {
	program, err := s.subject()
	if err == nil {
		err = shape.prepare(s, o, program)
	}
	if err != nil {
		return nil, err
	}
	workers := slices.Max(splitWorkers)
	c, err := o.startSplitCluster(s, "subject", program, workers, o.shareOf(workers))
	if err != nil {
		return nil, err
	}
	// A device's first proof maps its memory.
	if err := c.atFullSpeed(func() error { return c.proveOnEachDevice(shape.stem) }); err != nil {
		return nil, err
	}
	return s.repeat(done, count, func(string) ([]paired.Sample, error) {
		before := c.devicesCPUTime()
		if err := c.proveOnEachDevice(shape.stem); err != nil {
			return nil, err
		}
		return []paired.Sample{{Name: "cpu", Value: float64(c.devicesCPUTime()-before) / float64(len(c.workers)) / float64(shape.whole)}}, nil
	})
}

// proveOnEachDevice submits one whole proof for each worker at once. The circuit hides, so each submission is a new job.
func (c *splitCluster) proveOnEachDevice(stem string) error {
	errs := make([]error, len(c.workers))
	var clients sync.WaitGroup
	for i := range errs {
		submit := c.submitCommand(stem, "--max-workers=1")
		clients.Go(func() { _, errs[i] = timed(submit) })
	}
	clients.Wait()
	return errors.Join(errs...)
}
