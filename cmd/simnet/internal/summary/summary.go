package summary

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	"rpp-node/cluster/monitor/quantile"
)

// The kinds of summaries.
const (
	KindConsensus = "consensus-load"
	KindOperation = "cluster-operation"
)

// Quantiles of a figure; p95 is the smallest value that 95 % of all do not exceed.
type Quantiles struct {
	Min  float64 `json:"min"`
	P50  float64 `json:"p50"`
	P90  float64 `json:"p90"`
	P95  float64 `json:"p95"`
	P99  float64 `json:"p99"`
	Max  float64 `json:"max"`
	Mean float64 `json:"mean"`
}

// QuantilesOf are those of some values, all zero if there is none.
func QuantilesOf(values []float64) Quantiles {
	if len(values) == 0 {
		return Quantiles{}
	}
	v := slices.Sorted(slices.Values(values))
	sum := 0.0
	for _, x := range v {
		sum += x
	}
	return Quantiles{
		Min: v[0], P50: quantile.Of(v, 0.5), P90: quantile.Of(v, 0.9), P95: quantile.Of(v, 0.95), P99: quantile.Of(v, 0.99), Max: v[len(v)-1],
		Mean: math.Round(sum/float64(len(v))*1000) / 1000,
	}
}

// Tamper counts attempts to have something false accepted.
type Tamper struct {
	Attempts          int `json:"attempts"`
	Rejected          int `json:"rejected"`
	UnexpectedAccepts int `json:"unexpected_accepts"`
}

// Environment is where the figures come from.
type Environment struct {
	Started    string     `json:"started"`
	Seconds    float64    `json:"seconds"`
	Host       string     `json:"host"`
	Cores      int        `json:"cores"`
	Device     string     `json:"device"`
	Revision   string     `json:"revision"`
	Cluster    string     `json:"cluster"`
	Parameters Parameters `json:"parameters"`
	// Insufficient says what the machine lacks of what the scenario wants.
	Insufficient []string `json:"insufficient_resources,omitempty"`
}

// Parameters are those of every proof.
type Parameters struct {
	Profile         string  `json:"profile"`
	Hash            string  `json:"hash"`
	ProvenBits      float64 `json:"proven_bits"`
	ConjecturedBits float64 `json:"conjectured_bits"`
}

// Consensus is the summary of quorums that were proved one after another.
type Consensus struct {
	Kind               string      `json:"kind"`
	Name               string      `json:"name"`
	Runs               int         `json:"runs"`
	Validators         int         `json:"validators"`
	WitnessCommitments int         `json:"witness_commitments"`
	SecurityBits       int         `json:"security_bits"`
	UseGPU             bool        `json:"use_gpu"`
	Seed               uint64      `json:"seed"`
	SummaryPath        string      `json:"summary_path"`
	CSVPath            string      `json:"csv_path"`
	Successes          int         `json:"successes"`
	ProveMS            Quantiles   `json:"prove_ms"`
	VerifyMS           Quantiles   `json:"verify_ms"`
	ProofBytes         Quantiles   `json:"proof_bytes"`
	ReleaseMS          Quantiles   `json:"release_ms"`
	Failures           []string    `json:"failures"`
	ExpectedAttempts   int         `json:"expected_attempts"`
	TamperVRF          *Tamper     `json:"tamper_vrf"`
	TamperQuorum       *Tamper     `json:"tamper_quorum"`
	Environment        Environment `json:"environment"`
}

// Run is one proof, a line of the CSV file.
type Run struct {
	Run               int
	ProveMS, VerifyMS float64
	ReleaseMS         float64
	ProofBytes        int
}

// Fill draws the figures from the runs.
func (c *Consensus) Fill(runs []Run) {
	of := func(f func(r *Run) float64) Quantiles {
		values := make([]float64, len(runs))
		for i := range runs {
			values[i] = f(&runs[i])
		}
		return QuantilesOf(values)
	}
	c.Successes = len(runs)
	c.ProveMS = of(func(r *Run) float64 { return r.ProveMS })
	c.VerifyMS = of(func(r *Run) float64 { return r.VerifyMS })
	c.ReleaseMS = of(func(r *Run) float64 { return r.ReleaseMS })
	c.ProofBytes = of(func(r *Run) float64 { return float64(r.ProofBytes) })
}

// CSVHeader is the first line of the table of runs.
const CSVHeader = "run,prove_ms,verify_ms,proof_bytes\n"

// CSV is the runs as a table.
func CSV(runs []Run) []byte {
	var b strings.Builder
	b.WriteString(CSVHeader)
	for _, r := range runs {
		fmt.Fprintf(&b, "%d,%.3f,%.3f,%d\n", r.Run, r.ProveMS, r.VerifyMS, r.ProofBytes)
	}
	return []byte(b.String())
}

// JSON is a summary's file.
func JSON(v any) ([]byte, error) {
	b, err := json.MarshalIndent(v, "", "  ")
	return append(b, '\n'), err
}
