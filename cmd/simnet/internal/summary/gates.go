package summary

import (
	"fmt"
	"math"
)

// Limits are what a good run keeps. A figure that equals its limit keeps it.
type Limits struct {
	ProveP95MS      float64 // of consensus proofs
	VerifyP95MS     float64
	ProofP95Bytes   float64
	Unexpected      int // false things that were accepted
	PropagationP95  float64
	ResumeLatencyMS float64
	CPUPercent      float64 // of one core
	MemoryMiB       float64
}

// Found is a summary as it was read: nil is what it does not say.
type Found struct {
	Kind             *string    `yaml:"kind"`
	Runs             *int       `yaml:"runs"`
	Successes        *int       `yaml:"successes"`
	Failures         *[]string  `yaml:"failures"`
	ExpectedAttempts *int       `yaml:"expected_attempts"`
	Prove            *FoundP95  `yaml:"prove_ms"`
	Verify           *FoundP95  `yaml:"verify_ms"`
	Bytes            *FoundP95  `yaml:"proof_bytes"`
	TamperVRF        *FoundTamp `yaml:"tamper_vrf"`
	TamperQuorum     *FoundTamp `yaml:"tamper_quorum"`

	Operation   *FoundOperation `yaml:"operation"`
	Propagation *struct {
		P95 *float64 `yaml:"p95_ms"`
	} `yaml:"propagation"`
	Recovery *struct {
		Latencies *[]float64 `yaml:"resume_latencies_ms"`
		Max       *float64   `yaml:"max_resume_latency_ms"`
	} `yaml:"recovery"`
	Resources *struct {
		CPU *float64 `yaml:"avg_cpu_percent"`
		RSS *float64 `yaml:"max_rss_bytes"`
	} `yaml:"resource_usage"`
}

// FoundP95 is what is looked at of quantiles.
type FoundP95 struct {
	P95 *float64 `yaml:"p95"`
}

// FoundTamp is a Tamper.
type FoundTamp struct {
	Attempts   *int `yaml:"attempts"`
	Rejected   *int `yaml:"rejected"`
	Unexpected *int `yaml:"unexpected_accepts"`
}

// FoundOperation is what was done to a cluster, and whether it took it well.
type FoundOperation struct {
	Kind      *string `yaml:"kind"`
	Expected  *int    `yaml:"expected"`
	Done      *int    `yaml:"done"`
	Condition *string `yaml:"condition"`
	Kept      *bool   `yaml:"kept"`
}

// Judgement is what the gates say of a summary.
type Judgement struct {
	Lines  []string // figures that were looked at
	Errors []string // gates that failed
}

func (j *Judgement) say(format string, args ...any) {
	j.Lines = append(j.Lines, fmt.Sprintf(format, args...))
}

func (j *Judgement) fail(format string, args ...any) {
	j.Errors = append(j.Errors, fmt.Sprintf(format, args...))
}

// Judge holds a summary against limits. What a gate needs and does not find fails it.
func Judge(s *Found, l Limits) *Judgement {
	j := &Judgement{}
	kind := "" // that of a network, which says none
	if s.Kind != nil {
		kind = *s.Kind
	}
	switch kind {
	case KindConsensus:
		j.runs(s)
		j.quantile("consensus prove p95", "prove_ms", s.Prove, l.ProveP95MS, " ms")
		j.quantile("consensus verify p95", "verify_ms", s.Verify, l.VerifyP95MS, " ms")
		j.quantile("consensus proof p95", "proof_bytes", s.Bytes, l.ProofP95Bytes, " bytes")
		j.tampers(s, l)
	case KindOperation:
		j.runs(s)
		j.operation(s.Operation)
		j.network(s, l)
	case "":
		j.network(s, l)
	default:
		j.fail("kind is %q, but it must be %s or %s", kind, KindConsensus, KindOperation)
	}
	return j
}

// runs looks whether everything was proved that was to be.
func (j *Judgement) runs(s *Found) {
	switch {
	case s.Successes == nil:
		j.fail("successes: missing")
	case *s.Successes <= 0:
		j.fail("successes: %d, nothing was proved", *s.Successes)
	case s.Runs == nil:
		j.fail("runs: missing")
	case *s.Successes != *s.Runs:
		j.fail("successes: %d of %d runs", *s.Successes, *s.Runs)
	default:
		j.say("proved %d of %d", *s.Successes, *s.Runs)
	}
	switch {
	case s.Failures == nil:
		j.fail("failures: missing")
	case len(*s.Failures) > 0:
		j.fail("failures: %d, the first: %s", len(*s.Failures), (*s.Failures)[0])
	}
}

// figure looks at one figure: it must be there, be a measurement, and keep its limit.
func (j *Judgement) figure(name string, v *float64, limit float64, unit string) {
	switch {
	case v == nil:
		j.fail("%s: missing", name)
	case math.IsNaN(*v) || math.IsInf(*v, 0) || *v <= 0:
		j.fail("%s: %g%s is not a valid measurement", name, *v, unit)
	case !(*v <= limit):
		j.fail("%s: %.2f%s exceeds the limit of %.2f%s", name, *v, unit, limit, unit)
	default:
		j.say("%s %.2f%s, limit %.2f%s", name, *v, unit, limit, unit)
	}
}

func (j *Judgement) quantile(name, key string, q *FoundP95, limit float64, unit string) {
	if q == nil {
		j.fail("%s: block %s is missing", name, key)
		return
	}
	j.figure(name, q.P95, limit, unit)
}

func (j *Judgement) tampers(s *Found, l Limits) {
	switch {
	case s.ExpectedAttempts == nil:
		j.fail("expected_attempts: missing")
	case *s.ExpectedAttempts <= 0:
		j.fail("expected_attempts: %d, nothing was tampered with", *s.ExpectedAttempts)
	}
	for _, t := range []struct {
		key   string
		found *FoundTamp
	}{{"tamper_vrf", s.TamperVRF}, {"tamper_quorum", s.TamperQuorum}} {
		f := t.found
		switch {
		case f == nil:
			j.fail("%s: the block is missing", t.key)
			continue
		case f.Attempts == nil || f.Rejected == nil || f.Unexpected == nil:
			j.fail("%s: requires attempts, rejected and unexpected_accepts", t.key)
			continue
		}
		if *f.Attempts <= 0 {
			j.fail("%s: %d attempts, nothing was tampered with", t.key, *f.Attempts)
		}
		if s.ExpectedAttempts != nil && *f.Attempts != *s.ExpectedAttempts {
			j.fail("%s: %d attempts, expected %d", t.key, *f.Attempts, *s.ExpectedAttempts)
		}
		if *f.Unexpected > l.Unexpected || *f.Unexpected < 0 {
			j.fail("%s: %d accepted, the limit is %d", t.key, *f.Unexpected, l.Unexpected)
		}
		if *f.Rejected+min(*f.Unexpected, l.Unexpected) != *f.Attempts {
			j.fail("%s: %d of %d attempts rejected", t.key, *f.Rejected, *f.Attempts)
		} else {
			j.say("%s %d of %d rejected", t.key, *f.Rejected, *f.Attempts)
		}
	}
}

func (j *Judgement) operation(o *FoundOperation) {
	switch {
	case o == nil || o.Kind == nil || o.Expected == nil || o.Done == nil || o.Condition == nil || o.Kept == nil:
		j.fail("operation: requires kind, expected, done, condition and kept")
	case *o.Done <= 0 || *o.Done < *o.Expected:
		j.fail("operation %s: done %d times, expected %d", *o.Kind, *o.Done, *o.Expected)
	case !*o.Kept:
		j.fail("operation %s: condition not met: %s", *o.Kind, *o.Condition)
	default:
		j.say("%s, %d times: %s", *o.Kind, *o.Done, *o.Condition)
	}
}

// network looks at how a cluster behaved, not at what it proved.
func (j *Judgement) network(s *Found, l Limits) {
	if s.Propagation == nil {
		j.fail("propagation: the block is missing")
	} else {
		j.figure("propagation p95", s.Propagation.P95, l.PropagationP95, " ms")
	}
	switch {
	case s.Recovery == nil:
		j.fail("recovery: the block is missing")
	case s.Recovery.Latencies == nil || len(*s.Recovery.Latencies) == 0:
		j.fail("recovery: proving never resumed")
	default:
		j.figure("longest resume latency", s.Recovery.Max, l.ResumeLatencyMS, " ms")
	}
	if s.Resources == nil {
		j.fail("resource_usage: the block is missing")
		return
	}
	j.figure("cpu", s.Resources.CPU, l.CPUPercent, "%")
	mib := s.Resources.RSS
	if mib != nil {
		v := *mib / (1 << 20)
		mib = &v
	}
	j.figure("memory", mib, l.MemoryMiB, " MiB")
}
