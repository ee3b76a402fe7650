package main

import (
	"fmt"

	"rpp-node/cmd/simnet/internal/scenario"
	"rpp-node/cmd/simnet/internal/summary"
	"rpp-node/prover/platform/plaintext"
)

// analyzeCmd holds summaries against limits.
type analyzeCmd struct {
	Summaries []string `arg:"" name:"summary" help:"Summary files that 'simnet run' wrote." type:"path"`

	Prove       *float64 `name:"max-consensus-prove-p95" help:"Limit for the 95th percentile of the consensus proving time, in ms. Default: 5500." placeholder:"MS"`
	Verify      *float64 `name:"max-consensus-verify-p95" help:"Limit for the 95th percentile of the verification time, in ms. Default: 3200." placeholder:"MS"`
	Bytes       *float64 `name:"max-consensus-proof-bytes-p95" help:"Limit for the 95th percentile of the consensus proof size, in bytes. Default: 524288." placeholder:"BYTES"`
	Unexpected  *int     `name:"max-consensus-unexpected" help:"Maximum number of accepted forgeries of each kind. Default: 0." placeholder:"N"`
	Propagation *float64 `name:"max-propagation-p95" help:"Limit for the 95th percentile of the time until all voters know that a proof is released, in ms. Default: 500." placeholder:"MS"`
	Resume      *float64 `name:"max-resume-latency" help:"Limit for the longest time without a released proof after a fault, in ms. Default: 5000." placeholder:"MS"`
	CPU         *float64 `name:"max-cpu-percent" help:"Limit for CPU usage, in percent of one core. Default: 320." placeholder:"PERCENT"`
	Memory      *float64 `name:"max-memory-mib" help:"Limit for memory usage, in MiB. Default: 3500." placeholder:"MIB"`

	Strict bool `help:"Use stricter limits, meant for two idle cores: a p95 of 500 ms for proving and 20 ms for verification."`
}

func (c *analyzeCmd) Help() string {
	return "A check also fails if the summary lacks a value that the check needs.\n\nExamples:\n  simnet analyze " +
		"artifacts/simnet/consensus_quorum_stress/summaries/consensus_quorum_stress.json\n  simnet analyze " +
		"--strict --max-consensus-verify-p95 10 summary.json"
}

// defaultLimits are the limits that docs/chain/simnet.md lists under "Judging a run".
var defaultLimits = summary.Limits{
	ProveP95MS: 5500, VerifyP95MS: 3200, ProofP95Bytes: 512 << 10, PropagationP95: 500, ResumeLatencyMS: 5000, CPUPercent: 320, MemoryMiB: 3500,
}

// limits are the defaults, stricter ones if asked for, and what flags say of single ones.
func (c *analyzeCmd) limits() summary.Limits {
	l := defaultLimits
	if c.Strict {
		l.ProveP95MS, l.VerifyP95MS = 500, 20
	}
	for _, f := range []struct{ flag, limit *float64 }{
		{c.Prove, &l.ProveP95MS}, {c.Verify, &l.VerifyP95MS}, {c.Bytes, &l.ProofP95Bytes}, {c.Propagation, &l.PropagationP95}, {c.Resume, &l.ResumeLatencyMS},
		{c.CPU, &l.CPUPercent}, {c.Memory, &l.MemoryMiB},
	} {
		if f.flag != nil {
			*f.limit = *f.flag
		}
	}
	if c.Unexpected != nil {
		l.Unexpected = *c.Unexpected
	}
	return l
}

func (c *analyzeCmd) Run(e *env) error {
	var failed error
	for _, name := range c.Summaries {
		if err := report(e, name, c.limits()); err == errFailed {
			failed = err
		} else if err != nil {
			return err
		}
	}
	return failed
}

// maxSummaryBytes bounds a summary: a line for each failure may stand in it.
const maxSummaryBytes = 64 << 20

// report prints what the gates say of a summary.
func report(e *env, name string, l summary.Limits) error {
	b, err := readFile(name, maxSummaryBytes)
	if err != nil {
		return usageError{err}
	}
	var s summary.Found
	if b, err = plaintext.UTF8(b); err == nil {
		err = scenario.Decode(b, &s, false)
	}
	if err != nil {
		return usageError{fmt.Errorf("%s: not a valid summary: %w", name, err)}
	}
	j := summary.Judge(&s, l)
	fmt.Fprintf(e.out, "summary: %s\n", plaintext.Screen(name, 4<<10))
	for _, line := range j.Lines {
		fmt.Fprintf(e.out, "  ok     %s\n", plaintext.Screen(line, 4<<10))
	}
	for _, line := range j.Errors {
		fmt.Fprintf(e.err, "ERROR: %s: %s\n", plaintext.Screen(name, 4<<10), plaintext.Screen(line, 4<<10))
	}
	if len(j.Errors) > 0 {
		return errFailed
	}
	return nil
}
