package main

import (
	"bytes"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"rpp-node/prover/platform/testenv"
)

// The events come from a real 'go test' of the package in testdata.
func TestReport(t *testing.T) {
	t.Setenv(testenv.LongVariable, "")
	events, err := exec.Command("go", "test", "-json", "-vet=off", "-short", "./testdata/sample").Output()
	if err == nil {
		t.Fatalf("the sample has a test that must fail:\n%s", events)
	}
	const wantSkips = "step\tmake test-full\nstep\tmake gate-sample\nhardware\tan abacus\n" +
		"missing\tcmd/tools/testreport/testdata/sample.TestSkips/missing (needs root)\n" +
		"missing\tcmd/tools/testreport/testdata/sample.TestSkips/silent (no reason given)\n"
	for _, verbose := range []bool{false, true} {
		var out, skips strings.Builder
		if err := report(bytes.NewReader(events), &out, &skips, verbose); err != nil {
			t.Fatal(err)
		}
		if skips.String() != wantSkips {
			t.Errorf("skips:\n%swant:\n%s", &skips, wantSkips)
		}
		for text, want := range map[string]bool{"output of the failed test": true, "--- FAIL: TestSkipsInABubble": true, "\nFAIL\trpp-node/": true, "output of the passed test": verbose} {
			if strings.Contains(out.String(), text) != want {
				t.Errorf("verbose=%t: want %t for %q in:\n%s", verbose, want, text, &out)
			}
		}
	}
}

func TestSummary(t *testing.T) {
	const events = `{"Action":"output","Package":"rpp-node/none","Output":"?\trpp-node/none\t[no test files]\n"}
{"Action":"skip","Package":"rpp-node/none"}
{"Action":"pass","Package":"rpp-node/a","Test":"TestSlow","Elapsed":2}
{"Action":"pass","Package":"rpp-node/a","Test":"TestSlower","Elapsed":30}
{"Action":"skip","Package":"rpp-node/a","Test":"TestLong"}
{"Action":"fail","Package":"rpp-node/a","Test":"TestBad/case","Elapsed":0.1}
{"Action":"fail","Package":"rpp-node/a","Test":"TestBad","Elapsed":0.1}
{"Action":"fail","Package":"rpp-node/a","Elapsed":33}
{"Action":"fail","Package":"rpp-node/unbuilt"}
`
	const want = "slow:  30.0s a.TestSlower\nslow:   2.0s a.TestSlow\nfailed: a.TestBad/case\nfailed: unbuilt\ntests: 2 passed, 2 failed, 1 skipped\n"
	var out strings.Builder
	if err := report(strings.NewReader(events), &out, io.Discard, false); err != nil || out.String() != want {
		t.Errorf("error %v, output:\n%swant:\n%s", err, &out, want)
	}
}

// Only a check that the machine prevented makes the strict form of .ci/skips fail.
func TestLastLine(t *testing.T) {
	const script = "../../../.ci/skips"
	if _, err := os.ReadFile(script); err != nil { // the test cache must notice a change of the script
		t.Fatal(err)
	}
	for _, c := range []struct {
		commands, want string
		fails          bool
	}{
		{"", "skipped=0", false},
		{"skip step 'make b'; skip step 'make a'; skip step 'make b'; skip hardware GPU", "skipped=0; left to other steps: make a, make b; needs other hardware: GPU", false},
		{"skip step 'make a'; ran 'make a'", "skipped=0", false},
		{"skip missing 'x (needs root)'; (collect_skips; skip missing y)", "skipped=2: x (needs root), y", true},
	} {
		cmd := exec.Command("bash", "-c", "set -euo pipefail; . "+script+"; collect_skips\n"+c.commands+"\nskip_summary; nothing_missing")
		cmd.Env = append(os.Environ(), "RPP_SKIPS="+filepath.Join(t.TempDir(), "outer"))
		out, err := cmd.CombinedOutput()
		if string(out) != c.want+"\n" || (err != nil) != c.fails {
			t.Errorf("%s: %q, %v; want %q", c.commands, out, err, c.want)
		}
	}
}
