package main

import (
	"fmt"
	"os"
	"slices"
	"time"

	"rpp-node/prover/platform/testenv/paired"
)

// The traces of a hop have 256 MiB, so that the fixed costs of a job are a small part of a worker's CPU time.
const hopWorkers, hopLogRows, hopColumns = 4, 20, 64

// hopMeasurement times what a worker's own process spends on receiving the traces of a split and on passing them on.
func hopMeasurement() measurement {
	return measurement{
		Name: "release-hop", About: fmt.Sprintf("the traces of a split on %d workers at full speed", hopWorkers),
		Needs: []string{needLinux}, Pairs: defaultPairs, MaxPairs: 8, ofBase: true, sample: sampleHops,
		Figures: []figure{
			{Name: "cpu", About: "CPU time of the median worker's own process"},
			{Name: "cpu" + paired.SubjectSuffix, About: "that time for 10^9 bytes of traces", Unit: seconds, Worse: neither},
			{Name: "cpu" + paired.BaseSuffix, About: "the same for the base", Unit: seconds, Worse: neither},
		},
	}
}

func sampleHops(s *session, done, count int) ([]paired.Sample, error) {
	subjectProgram, baseProgram, err := s.programs()
	if err != nil {
		return nil, err
	}
	if err := sampleCircuit(hopLogRows, hopColumns)(s, baseProgram, 0); err != nil {
		return nil, err
	}
	traces, err := os.Stat(s.path(circuitName + ".traces"))
	if err != nil {
		return nil, err
	}
	start := func(name, program string) (side, error) {
		c := &splitCluster{cluster: cluster{s: s, name: name, program: program}}
		if err := c.startUnslowed(hopWorkers); err != nil {
			return nil, fmt.Errorf("start the cluster of the %s: %w", name, err)
		}
		_, err := c.timeHop(traces.Size()) // A first proof also pays for new pages.
		return func() (paired.Times, error) { return c.timeHop(traces.Size()) }, err
	}
	subject, err := start("subject", subjectProgram)
	if err != nil {
		return nil, err
	}
	base, err := start("base", baseProgram)
	if err != nil {
		return nil, err
	}
	return s.alternate(done, count, func(int) error { return nil }, subject, base)
}

// startUnslowed starts a voter and some workers that connect to each other directly.
func (c *splitCluster) startUnslowed(workers int) error {
	c.settings = []string{fmt.Sprint("limits.split_network_mbit = ", defaultLinkGbit*1000)}
	if err := c.addNode(founder, "voter"); err != nil {
		return err
	}
	if err := c.admitClient(); err != nil {
		return err
	}
	for i := range workers {
		if err := c.launch(fmt.Sprint("w", i), "worker", workerMemory); err != nil {
			return err
		}
		c.workers = append(c.workers, c.nodes[i+1].pid)
		if err := c.awaitDevices(); err != nil {
			return err
		}
	}
	return nil
}

// timeHop makes a proof, and returns the CPU time of the median worker for 10^9 bytes of traces.
func (c *splitCluster) timeHop(traceBytes int64) (paired.Times, error) {
	used := make([]time.Duration, len(c.workers))
	for i, pid := range c.workers {
		used[i] = totalCPUTime([]int{pid})
	}
	var job struct{ ID string }
	if _, err := c.s.runJSON(&job, c.program, "submit", circuitName, "--as", c.dir(client), "--retry", "-o", "proof"); err != nil {
		return nil, err
	}
	for i, pid := range c.workers {
		used[i] = totalCPUTime([]int{pid}) - used[i]
	}
	var shown struct{ Job struct{ Workers int } }
	if _, err := c.s.runJSON(&shown, c.program, "jobs", "show", job.ID, "--timeline", "--as", c.dir(client)); err != nil {
		return nil, err
	}
	if shown.Job.Workers != len(c.workers) { // An idle worker would lower the median.
		return nil, fmt.Errorf("the %s has proved the job on %d of its %d workers", c.name, max(shown.Job.Workers, 1), len(c.workers))
	}
	slices.Sort(used)
	median := (used[(len(used)-1)/2] + used[len(used)/2]) / 2
	return paired.Times{"cpu": time.Duration(float64(median) * 1e9 / float64(traceBytes))}, c.forget(job.ID)
}
