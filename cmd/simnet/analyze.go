package main

import (
	"fmt"

	"rpp-node/cmd/simnet/internal/scenario"
	"rpp-node/cmd/simnet/internal/summary"
	"rpp-node/prover/plaintext"
)

// analyzeCmd holds summaries against limits.
type analyzeCmd struct {
	Summaries []string `arg:"" name:"summary" help:"Summary files that 'simnet run' wrote." type:"path"`

	Prove       *float64 `name:"max-consensus-prove-p95" help:"Most that 95 % of consensus proofs may take, in ms (5500)." placeholder:"MS"`
	Verify      *float64 `name:"max-consensus-verify-p95" help:"Most that 95 % of verifications may take, in ms (3200)." placeholder:"MS"`
	Bytes       *float64 `name:"max-consensus-proof-bytes-p95" help:"Most bytes that 95 % of consensus proofs may have (524288)." placeholder:"BYTES"`
	Unexpected  *int     `name:"max-consensus-unexpected" help:"How many forgeries of a kind may have been accepted (0)." placeholder:"N"`
	Propagation *float64 `name:"max-propagation-p95" help:"Time until all voters know a release, in ms (500)." placeholder:"MS"`
	Resume      *float64 `name:"max-resume-latency" help:"Longest time without a release after a fault, in ms (5000)." placeholder:"MS"`
	CPU         *float64 `name:"max-cpu-percent" help:"Processor time, in percent of one core (320)." placeholder:"PERCENT"`
	Memory      *float64 `name:"max-memory-mib" help:"Memory, in MiB (3500)." placeholder:"MIB"`

	Strict bool `help:"This project's own goals for two idle cores: prove p95 500 ms, verify p95 20 ms."`
}

func (c *analyzeCmd) Help() string {
	return "What a gate needs and does not find fails it.\n\n" +
		"Examples:\n" +
		"  simnet analyze artifacts/simnet/consensus_quorum_stress/summaries/consensus_quorum_stress.json\n" +
		"  simnet analyze --strict --max-consensus-verify-p95 10 summary.json"
}

// defaultLimits are the limits that docs/simnet.md lists under "Judging a run".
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
		return usageError{fmt.Errorf("%s: no summary: %w", name, err)}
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
