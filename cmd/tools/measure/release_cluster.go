package main

import (
	"fmt"
	"slices"

	"rpp-node/prover/platform/testenv/paired"
)

// A clusterJob is a kind of job. Its proof is small, so that the cluster's own work is a large part of its time.
type clusterJob struct {
	name, about string
	submit      []string
}

// An attached job has inputs of its own, because the cluster would otherwise return the stored job's proof.
var clusterJobs = []clusterJob{
	{"family", "a job of pruning/block-16", []string{"--witness", witnessFile, "--profile=fast"}},
	{"stored", "a job with stored traces", append(circuitFlags("stored"), "--store")},
	{"attached", "a job with attached traces", append(circuitFlags("attached"), "--attach")},
}

func circuitFlags(stem string) []string {
	return []string{"--circuit", stem + ".circuit", "--statement", stem + ".statement", "--traces", stem + ".traces"}
}

// pairsPerCluster limits the samples that share the random effects of one start, such as the placement of a process's memory.
const pairsPerCluster = 20

func clusterMeasurement() measurement {
	m := measurement{
		Name: "release-cluster", About: "jobs on three voters and a one-thread worker",
		Default: true, Pairs: releasePairs, MaxPairs: releaseMaxPairs, ofBase: true, sample: clusterWork{writeJobs, (*cluster).runJobs}.sample,
	}
	for _, job := range clusterJobs {
		m.Figures = append(m.Figures,
			figure{Name: job.name + "-wall", About: "wall time of 'submit' for " + job.about},
			figure{Name: job.name + "-cpu", About: "CPU time of the client and all nodes for " + job.about})
	}
	return m
}

// A clusterWork is what each cluster does for a pair.
type clusterWork struct {
	input input
	run   func(*cluster) (paired.Times, error)
}

func (w clusterWork) sample(s *session, done, count int) ([]paired.Sample, error) {
	var samples []paired.Sample
	for first := done; first < done+count; first += pairsPerCluster {
		err := s.within(func(s *session) error {
			more, err := w.sampleTwoClusters(s, first, min(pairsPerCluster, done+count-first))
			samples = append(samples, more...)
			return err
		})
		if err != nil {
			return samples, err
		}
	}
	return samples, nil
}

// sampleTwoClusters runs a cluster of each program. Both run all the time, so the idle cluster disturbs both sides alike.
func (w clusterWork) sampleTwoClusters(s *session, done, count int) ([]paired.Sample, error) {
	subjectProgram, baseProgram, err := s.programs()
	if err != nil {
		return nil, err
	}
	s.progress(done)
	subject, base := &cluster{s: s, name: "subject", program: subjectProgram}, &cluster{s: s, name: "base", program: baseProgram}
	prepare := func(pair int) error { return w.input(s, baseProgram, pair) }
	// A first job of each kind loads the keys. Its inputs are those of no pair.
	if err := prepare(done + count); err != nil {
		return nil, err
	}
	clusters := []*cluster{subject, base}
	if !paired.SubjectFirst(done / pairsPerCluster) {
		slices.Reverse(clusters)
	}
	for _, c := range clusters {
		if err := c.start(); err != nil {
			return nil, fmt.Errorf("start the cluster of the %s: %w", c.name, err)
		}
		if _, err := w.run(c); err != nil {
			return nil, err
		}
	}
	return s.alternate(done, count, prepare,
		func() (paired.Times, error) { return w.run(subject) },
		func() (paired.Times, error) { return w.run(base) })
}

func writeJobs(s *session, base string, pair int) error {
	if err := sampleWitness("pruning", "block-16")(s, base, pair); err != nil {
		return err
	}
	for i, stem := range []string{"stored", "attached"} {
		if err := s.run(base, "circuits", "sample", stem, "--log-rows=12", "--columns=64", fmt.Sprint("--seed=", 2*pair+i+1)); err != nil {
			return err
		}
	}
	return nil
}

// runJobs submits one job of each kind, and waits for its proof.
func (c *cluster) runJobs() (paired.Times, error) {
	times := paired.Times{}
	before, err := c.cpuTime()
	if err != nil {
		return nil, err
	}
	for _, job := range clusterJobs {
		out, err := timed(c.s.command(c.program, slices.Concat([]string{"submit", "--as", c.dir(client), "--retry", "-o", "proof"}, job.submit)...))
		if err != nil {
			return nil, err
		}
		after, err := c.cpuTime()
		if err != nil {
			return nil, err
		}
		times[job.name+"-wall"], times[job.name+"-cpu"] = out.wall, out.cpu+after-before
		before = after
	}
	return times, nil
}
