package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"

	goclient "rpp-node/cluster/client"
	"rpp-node/prover/platform/testenv/paired"
)

// A batch is long enough that the idle time and the scrapes around it are a small part of its CPU time.
const (
	tinyBatchJobs  = 96
	tinyJobsAtOnce = 16
)

// tinyMeasurement compares the CPU time of a tiny job with that of the last release.
func tinyMeasurement() measurement {
	return measurement{
		Name: "release-tiny", About: "batches of a user's circuit of 8 rows on three voters and a one-thread worker",
		Pairs: 10, MaxPairs: 40, ofBase: true, sample: clusterWork{writeTinyJobs, (*cluster).runTinyJobs}.sample,
		Figures: []figure{{Name: "cpu", About: "CPU time of all nodes and the device for a job"}},
	}
}

func tinyStem(job int) string { return fmt.Sprint("tiny-", job) }

func writeTinyJobs(s *session, base string, pair int) error {
	for job := range tinyBatchJobs {
		if err := s.run(base, "circuits", "sample", tinyStem(job), "--log-rows=3", fmt.Sprint("--seed=", pair*tinyBatchJobs+job+1)); err != nil {
			return err
		}
	}
	return nil
}

// runTinyJobs proves a batch through one Go client, as a service would. A command for each job would add a TLS handshake
// to each.
func (c *cluster) runTinyJobs() (paired.Times, error) {
	requests, err := readTinyJobs(c.s)
	if err != nil {
		return nil, err
	}
	service, err := goclient.Open(c.s.path(c.dir(client)))
	if err != nil {
		return nil, err
	}
	defer service.Close()
	ctx, cancel := context.WithTimeout(c.s.ctx, commandLimit)
	defer cancel()
	before, err := c.cpuTime()
	if err != nil {
		return nil, err
	}
	errs := make([]error, tinyJobsAtOnce)
	var callers sync.WaitGroup
	for i := range errs {
		callers.Go(func() {
			for job := i; job < len(requests) && errs[i] == nil; job += tinyJobsAtOnce {
				_, errs[i] = service.ProveCircuit(ctx, requests[job])
			}
		})
	}
	callers.Wait()
	after, err := c.cpuTime()
	return paired.Times{"cpu": (after - before) / tinyBatchJobs}, errors.Join(append(errs, err)...)
}

func readTinyJobs(s *session) ([]goclient.CircuitRequest, error) {
	definition, err := os.ReadFile(s.path(tinyStem(0) + ".circuit"))
	if err != nil {
		return nil, err
	}
	circuit, err := goclient.NewCircuit(definition)
	if err != nil {
		return nil, err
	}
	requests := make([]goclient.CircuitRequest, tinyBatchJobs)
	for job := range requests {
		statement, statementErr := os.ReadFile(s.path(tinyStem(job) + ".statement"))
		traces, tracesErr := os.ReadFile(s.path(tinyStem(job) + ".traces"))
		if err := errors.Join(statementErr, tracesErr); err != nil {
			return nil, err
		}
		requests[job] = goclient.CircuitRequest{Circuit: circuit, Statement: statement, Traces: traces}
	}
	return requests, nil
}
