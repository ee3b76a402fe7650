package main

import (
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"testing"

	"rpp-node/cmd/simnet/internal/summary"
	"rpp-node/prover/platform/testenv/paired"
)

// TestMeasureStress runs the stress test of the runbook, and records the 95th percentiles of each run. The run itself
// judges everything except these latencies.
func TestMeasureStress(t *testing.T) {
	paired.Only(t)
	const name = "consensus_quorum_stress"
	defer func(l summary.Limits) { defaultLimits = l }(defaultLimits)
	defaultLimits.ProveP95MS, defaultLimits.VerifyP95MS = math.Inf(1), math.Inf(1)
	for range paired.Count(t) {
		dir := t.TempDir()
		code, out, errs := simnet("run", filepath.Join("scenarios", name+".ron"), "--artifacts-dir", dir, "--allow-insufficient-resources")
		if code != exitOK {
			t.Fatalf("exit %d: %s%s", code, out, errs)
		}
		file, err := os.ReadFile(filepath.Join(dir, "summaries", name+".json"))
		if err != nil {
			t.Fatal(err)
		}
		var s summary.Consensus
		if err := json.Unmarshal(file, &s); err != nil {
			t.Fatal(err)
		}
		paired.Record(t, "prove-p95", s.ProveMS.P95/1e3)
		paired.Record(t, "verify-p95", s.VerifyMS.P95/1e3)
	}
}
