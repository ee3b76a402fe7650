package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"rpp-node/cluster/network/identity/identitytest"
	"rpp-node/cmd/simnet/internal/summary"
	"rpp-node/prover/platform/testenv"
)

func init() {
	identitytest.SealCheaply()
	testenv.UseRecordedNonces()
}

// TestMain is the process of a device as well: embedded clusters start this program.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "device" {
		os.Exit(run(os.Args[1:], &env{os.Stdout, os.Stderr}))
	}
	os.Exit(m.Run())
}

func simnet(args ...string) (code int, out, errs string) {
	var o, e bytes.Buffer
	code = run(args, &env{&o, &e})
	return code, o.String(), e.String()
}

// good is a summary that keeps all limits, as the format's page says it.
const good = `{
  "kind": "consensus-load", "runs": 120, "successes": 120, "failures": [], "expected_attempts": 15,
  "prove_ms": {"min": 230, "p50": 240, "p90": 250, "p95": 260.5, "p99": 270, "max": 280, "mean": 241},
  "verify_ms": {"min": 2, "p50": 3, "p90": 3, "p95": 4, "p99": 5, "max": 5, "mean": 3},
  "proof_bytes": {"min": 500000, "p50": 500000, "p90": 500000, "p95": 500000, "p99": 500000, "max": 500000, "mean": 500000},
  "tamper_vrf": {"attempts": 15, "rejected": 15, "unexpected_accepts": 0},
  "tamper_quorum": {"attempts": 15, "rejected": 15, "unexpected_accepts": 0}
}`

// with is the good summary with one thing changed; nil takes it out.
func with(t *testing.T, value any, keys ...string) string {
	t.Helper()
	var all map[string]any
	if err := json.Unmarshal([]byte(good), &all); err != nil {
		t.Fatal(err)
	}
	at := all
	for _, k := range keys[:len(keys)-1] {
		at = at[k].(map[string]any)
	}
	last := keys[len(keys)-1]
	if _, ok := at[last]; !ok {
		t.Fatalf("no %v in the good summary", keys)
	}
	if at[last] = value; value == nil {
		delete(at, last)
	}
	b, err := json.Marshal(all)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// analyzer judges summaries: the command and the script must give the same verdicts.
type analyzer func(args ...string) (code int, errs string)

// withAnalyzers runs a test with 'simnet analyze' and with scripts/analyze_simnet.py.
func withAnalyzers(t *testing.T, test func(*testing.T, analyzer)) {
	t.Run("command", func(t *testing.T) {
		test(t, func(args ...string) (int, string) {
			code, _, errs := simnet(append([]string{"analyze"}, args...)...)
			return code, errs
		})
	})
	t.Run("script", func(t *testing.T) { test(t, script(t, "")) })
}

// script runs scripts/analyze_simnet.py in a directory.
func script(t *testing.T, dir string) analyzer {
	if _, err := exec.LookPath("python3"); err != nil {
		testenv.SkipMissing(t, "python3 is not installed")
	}
	path, err := filepath.Abs(filepath.Join("..", "..", "scripts", "analyze_simnet.py"))
	if err != nil {
		t.Fatal(err)
	}
	return func(args ...string) (int, string) {
		var errs bytes.Buffer
		cmd := exec.Command(path, args...)
		cmd.Dir, cmd.Stderr = dir, &errs
		if err := cmd.Run(); cmd.ProcessState == nil {
			t.Fatal(err)
		}
		return cmd.ProcessState.ExitCode(), errs.String()
	}
}

func TestScriptFindsSummaries(t *testing.T) {
	dir := t.TempDir()
	analyze := script(t, dir)
	if code, errs := analyze(); code != exitUsage || !strings.Contains(errs, "run simnet first") {
		t.Errorf("without a summary: exit %d: %s", code, errs)
	}
	folder := filepath.Join(dir, "artifacts", "simnet", "stress", "summaries")
	if err := os.MkdirAll(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(folder, "stress.json"), []byte(with(t, []string{"\x1b[2J"}, "failures")), 0o600); err != nil {
		t.Fatal(err)
	}
	if code, errs := analyze(); code != exitFailed || !strings.Contains(errs, `the first: \x1b[2J`) {
		t.Errorf("with a failed run: exit %d: %q", code, errs)
	}
}

func TestAnalyze(t *testing.T) {
	testenv.Long(t)
	withAnalyzers(t, testAnalyze)
}

func testAnalyze(t *testing.T, analyze analyzer) {
	name := filepath.Join(t.TempDir(), "summary.json")
	for _, c := range []struct {
		what, text string
		args       []string
		code       int
		says       string
	}{
		{"good", good, nil, exitOK, ""},
		{"5,499 ms", with(t, 5499, "prove_ms", "p95"), nil, exitOK, ""},
		{"the limit", with(t, 5500, "prove_ms", "p95"), nil, exitOK, ""},
		{"5,501 ms", with(t, 5501, "prove_ms", "p95"), nil, exitFailed, "prove p95"},
		{"slow to verify", with(t, 3201, "verify_ms", "p95"), nil, exitFailed, "verify p95"},
		{"large proofs", with(t, 524289, "proof_bytes", "p95"), nil, exitFailed, "proof p95"},
		{"no p95", with(t, nil, "prove_ms", "p95"), nil, exitFailed, "prove p95"},
		{"nothing measured", with(t, 0, "verify_ms", "p95"), nil, exitFailed, "verify p95"},
		{"no block of times", with(t, nil, "verify_ms"), nil, exitFailed, "verify_ms"},
		{"no success", with(t, 0, "successes"), nil, exitFailed, "successes"},
		{"no successes", with(t, nil, "successes"), nil, exitFailed, "successes"},
		{"a run failed", with(t, 119, "successes"), nil, exitFailed, "119 of 120"},
		{"a failure", with(t, []string{"run 3"}, "failures"), nil, exitFailed, "run 3"},
		{"no tampering with VRF", with(t, nil, "tamper_vrf"), nil, exitFailed, "tamper_vrf"},
		{"no tampering with the quorum", with(t, nil, "tamper_quorum"), nil, exitFailed, "tamper_quorum"},
		{"an attempt too few", with(t, 14, "tamper_vrf", "attempts"), nil, exitFailed, "expected 15"},
		{"no attempt expected", with(t, 0, "expected_attempts"), nil, exitFailed, "expected_attempts"},
		{"one accepted", with(t, 1, "tamper_quorum", "unexpected_accepts"), nil, exitFailed, "1 accepted"},
		{"one neither rejected nor accepted", with(t, 14, "tamper_quorum", "rejected"), nil, exitFailed, "14 of 15"},
		{"another kind", with(t, "poem", "kind"), nil, exitFailed, "poem"},
		{"strict, and good", good, []string{"--strict"}, exitOK, ""},
		{"strict", with(t, 501, "prove_ms", "p95"), []string{"--strict"}, exitFailed, "500"},
		{"a limit of one's own", good, []string{"--max-consensus-prove-p95", "260"}, exitFailed, "260"},
		{"text for a number", with(t, "many", "successes"), nil, exitUsage, "whole number"},
		{"a key twice", strings.Replace(good, `"runs": 120`, `"runs": 1, "runs": 120`, 1), nil, exitUsage, "runs"},
		{"half a file", good[:len(good)/2], nil, exitUsage, ""},
	} {
		if err := os.WriteFile(name, []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		code, errs := analyze(append([]string{name}, c.args...)...)
		if code != c.code || !strings.Contains(errs, c.says) || (code == exitFailed) != strings.Contains(errs, "ERROR: ") {
			t.Errorf("%s: exit %d, want %d with %q: %s", c.what, code, c.code, c.says, errs)
		}
	}
}

// steady is the summary of an operation that a cluster took well.
const steady = `{
  "kind": "cluster-operation", "runs": 40, "successes": 40, "failures": [],
  "operation": {"kind": "partition", "expected": 3, "done": 3, "condition": "the others go on", "kept": true},
  "propagation": {"p50_ms": 3, "p95_ms": 9}, "recovery": {"resume_latencies_ms": [1900, 2100, 2000], "max_resume_latency_ms": 2100},
  "resource_usage": {"avg_cpu_percent": 90, "max_rss_bytes": 240000000}
}`

func TestAnalyzeOperation(t *testing.T) {
	testenv.Long(t)
	withAnalyzers(t, testAnalyzeOperation)
}

func testAnalyzeOperation(t *testing.T, analyze analyzer) {
	name := filepath.Join(t.TempDir(), "summary.json")
	for old, bad := range map[string]string{
		``:                                "",
		`"kept": true`:                    `"kept": false`,
		`"done": 3`:                       `"done": 2`,
		`"p95_ms": 9`:                     `"p95_ms": 501`,
		`"p95_ms": 9}`:                    `"p99_ms": 9}`,
		`[1900, 2100, 2000]`:              `[]`,
		`ency_ms": 2100`:                  `ency_ms": 5001`,
		`"avg_cpu_percent": 90`:           `"avg_cpu_percent": 321`,
		`"max_rss_bytes": 240000000`:      `"max_rss_bytes": 3670016001`,
		`"resource_usage"`:                `"resources"`,
		`"successes": 40`:                 `"successes": 39`,
		`"kind": "partition"`:             `"sort": "partition"`,
		`"kind": "cluster-operation", "r`: `"kind": "consensus-load", "r`,
	} {
		if err := os.WriteFile(name, []byte(strings.Replace(steady, old, bad, 1)), 0o600); err != nil {
			t.Fatal(err)
		}
		want := exitFailed
		if old == "" {
			want = exitOK
		}
		if code, errs := analyze(name); code != want {
			t.Errorf("%s: exit %d, want %d: %s", bad, code, want, errs)
		}
	}
}

// A small scenario on a cluster in this process: proofs, forgeries, summary and table.
func TestRun(t *testing.T) {
	testenv.FullOnly(t, "starts a cluster")
	dir := t.TempDir()
	file := filepath.Join(dir, "small.ron")
	text := `{"name": "small", "cluster": {"voters": 1, "threads": 1}, "resources": {"cpus": 4096},
		"consensus": {"runs": 3, "validators": 8, "witness_commitments": 8, "tamper": {"every_n": 2}, "csv_path": "runs.csv"}} // end`
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if code, _, errs := simnet("run", file, "--artifacts-dir", dir); code != exitUsage || !strings.Contains(errs, "4096 CPUs") {
		t.Errorf("a machine that is too small: exit %d: %s", code, errs)
	}
	// How long a proof takes is the machine's matter; TestAnalyze has the limit.
	defer func(l summary.Limits) { defaultLimits = l }(defaultLimits)
	defaultLimits.ProveP95MS, defaultLimits.VerifyP95MS = 120_000, 120_000
	for range 2 { // The second run replaces the results of the first.
		code, out, errs := simnet("--scenario", file, "--artifacts-dir", dir, "--allow-insufficient-resources")
		if code != exitOK {
			t.Fatalf("exit %d: %s%s", code, out, errs)
		}
	}
	b, err := os.ReadFile(filepath.Join(dir, "summaries", "small.json"))
	if err != nil {
		t.Fatal(err)
	}
	var s summary.Consensus
	if err := json.Unmarshal(b, &s); err != nil {
		t.Fatal(err)
	}
	all := summary.Tamper{Attempts: 2, Rejected: 2}
	if s.Kind != summary.KindConsensus || s.Successes != 3 || *s.TamperVRF != all || *s.TamperQuorum != all || s.ProofBytes.Min <= 0 || len(s.Environment.Insufficient) == 0 {
		t.Errorf("%s", b)
	}
	table, err := os.ReadFile(filepath.Join(dir, "runs.csv"))
	if lines := strings.Split(strings.TrimSpace(string(table)), "\n"); err != nil || len(lines) != 4 || lines[0] != "run,prove_ms,verify_ms,proof_bytes" {
		t.Errorf("%v: %s", err, table)
	}
	withAnalyzers(t, func(t *testing.T, analyze analyzer) {
		if code, errs := analyze(filepath.Join(dir, "summaries", "small.json"), "--max-consensus-prove-p95", "120000", "--max-consensus-verify-p95", "120000"); code != exitOK {
			t.Errorf("the summary of a real run: exit %d: %s", code, errs)
		}
	})
}

// A leader is cut off under load: the others go on, and nothing is lost. How long that takes
// depends on the machine.
func TestOperation(t *testing.T) {
	testenv.FullOnly(t, "starts a cluster")
	dir := t.TempDir()
	file := filepath.Join(dir, "cut.yaml")
	text := "name: cut\noperation: {kind: partition, times: 1}\ncluster: {threads: 1}\nconsensus: {runs: 3, validators: 8, witness_commitments: 8}\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if code, _, errs := simnet("run", file, "--data", dir); code != exitUsage || !strings.Contains(errs, "partition") {
		t.Errorf("to a running cluster: exit %d: %s", code, errs)
	}
	code, out, errs := simnet("run", file, "--artifacts-dir", dir)
	if code != exitOK && code != exitFailed {
		t.Fatalf("exit %d: %s%s", code, out, errs)
	}
	b, err := os.ReadFile(filepath.Join(dir, "summaries", "cut.json"))
	if err != nil {
		t.Fatal(err)
	}
	var s summary.Operation
	if err := json.Unmarshal(b, &s); err != nil {
		t.Fatal(err)
	}
	if s.Operation.Done != 1 || !s.Operation.Kept || s.Successes != s.Runs || s.Runs < 3 || len(s.Failures) > 0 || len(s.Recovery.Latencies) != 1 || len(s.Faults) != 1 {
		t.Errorf("%s", b)
	}
}

func TestSummaryDoesNotOverwriteScenario(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("s.json", []byte(`{"name": "s", "consensus": {"runs": 1, "summary_path": "s.json"}}`), 0o600); err != nil {
		t.Fatal(err)
	}
	if code, _, errs := simnet("run", "s.json", "--artifacts-dir", "."); code != 2 || !strings.Contains(errs, "s.json (the scenario)") {
		t.Errorf("exit code %d: %s", code, errs)
	}
}

func TestResultsDoNotOverwriteOtherFiles(t *testing.T) {
	for _, name := range []string{"summary.json", "runs.csv", "node.log"} {
		t.Chdir(t.TempDir())
		scenario := `{"name": "s", "consensus": {"runs": 1, "summary_path": "summary.json", "csv_path": "runs.csv"}}`
		if err := errors.Join(os.WriteFile("s.json", []byte(scenario), 0o600), os.WriteFile(name, []byte("notes"), 0o600)); err != nil {
			t.Fatal(err)
		}
		code, _, errs := simnet("run", "s.json", "--artifacts-dir", ".")
		if kept, _ := os.ReadFile(name); code != exitUsage || !strings.Contains(errs, "--overwrite") || string(kept) != "notes" {
			t.Errorf("%s has %.20q after exit code %d: %s", name, kept, code, errs)
		}
	}
}
