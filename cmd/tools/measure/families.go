package main

import (
	"fmt"
	"strconv"

	"rpp-node/prover/platform/testenv/paired"
)

// These are the runbook's limits on the 95th percentiles of a consensus proof, in seconds.
const (
	consensusProveLimit  = 5.5
	consensusVerifyLimit = 3.2
)

// familyMeasurements time the families' real inputs with the profile production.
func familyMeasurements() []measurement {
	return []measurement{
		familyMeasurement("transaction", "single", 21),
		familyMeasurement("state", "block-512", 5),
		familyMeasurement("pruning", "block-512", 21),
		familyMeasurement("uptime", "hour", 21),
		familyMeasurement("consensus", "validators-128", 5),
	}
}

// familyMeasurement takes each sample from a new process that makes the given number of proofs.
func familyMeasurement(family, variant string, proofs int) measurement {
	row := family + "/" + variant
	column := func(heading string) cell { return cell{Table: "families", Row: row, Column: heading} }
	p95 := figure{Name: "prove-p95", About: "proving time, 95th percentile", Unit: milliseconds, Cell: column("prove p95, ms")}
	verify := figure{Name: "verify-p95", About: "verification time, 95th percentile", Unit: milliseconds, Cell: column("verify p95, ms")}
	if family == "consensus" {
		p95.Limit, verify.Limit = consensusProveLimit, consensusVerifyLimit
	}
	return measurement{
		Name: "families-" + family, About: row + " in a process that keeps its buffers, on two threads", Pairs: minSamples, MaxPairs: 10,
		Default: family != "state", // Its proofs take minutes.
		Figures: []figure{
			{Name: "prove-p50", About: "proving time, median", Unit: milliseconds, Cell: column("prove p50, ms")},
			p95, verify,
			{Name: "peak", About: "peak memory", Unit: mebibytes, Cell: column("peak MiB")},
			{Name: "bytes-p95", About: "bytes of the proof file, 95th percentile", Cell: column("proof bytes, p95")},
		},
		sample: func(s *session, done, count int) ([]paired.Sample, error) {
			return s.repeat(done, count, func(program string) ([]paired.Sample, error) {
				return benchFamily(s, program, "--family", family, "--variant", variant, "--runs", strconv.Itoa(proofs))
			})
		},
	}
}

// repeat collects the samples of some runs of the subject.
func (s *session) repeat(done, count int, run func(program string) ([]paired.Sample, error)) ([]paired.Sample, error) {
	program, err := s.subject()
	if err != nil {
		return nil, err
	}
	var samples []paired.Sample
	for i := range count {
		s.progress(done + i)
		more, err := run(program)
		samples = append(samples, more...)
		if err != nil {
			return samples, err
		}
	}
	return samples, nil
}

// benchFamily uses the same witnesses in every run, so that the runs grind equally long.
func benchFamily(s *session, program string, flags ...string) ([]paired.Sample, error) {
	type quantiles struct{ P50, P95 float64 }
	var result struct {
		Families []struct {
			ProveMS   quantiles `json:"prove_ms"`
			VerifyMS  quantiles `json:"verify_ms"`
			Bytes     quantiles `json:"proof_bytes"`
			PeakBytes float64   `json:"peak_memory_bytes"`
		}
	}
	if _, err := s.runJSON(&result, program, append([]string{"bench", "families", "--threads=2"}, flags...)...); err != nil {
		return nil, err
	}
	if len(result.Families) != 1 {
		return nil, fmt.Errorf("'bench families' reported %d families instead of one", len(result.Families))
	}
	f := result.Families[0]
	return []paired.Sample{
		{Name: "prove-p50", Value: f.ProveMS.P50 / 1000},
		{Name: "prove-p95", Value: f.ProveMS.P95 / 1000},
		{Name: "verify-p95", Value: f.VerifyMS.P95 / 1000},
		{Name: "peak", Value: f.PeakBytes},
		{Name: "bytes-p95", Value: f.Bytes.P95},
	}, nil
}
