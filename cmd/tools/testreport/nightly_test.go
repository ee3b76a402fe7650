package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/platform/testenv"
)

// The hosted workflow runs each step on a machine of its own. Their results count only if they add up to a whole night.
func TestNightlyCollectsTheStepsOfSeveralMachines(t *testing.T) {
	testenv.Long(t)
	commit, err := exec.Command("git", "rev-parse", "HEAD").Output()
	if err != nil || exec.Command("date", "-d", "today").Run() != nil {
		testenv.SkipMissing(t, "scripts/nightly.sh needs a git checkout and GNU date")
	}
	nights := t.TempDir()
	nightly := func(day string, args ...string) (string, error) {
		c := exec.Command("../../../scripts/nightly.sh", args...)
		c.Env = append(os.Environ(), "NIGHTLY="+nights, "NIGHT="+day)
		out, err := c.CombinedOutput()
		return string(out), err
	}
	part := func(step, verdict, commit string) string {
		dir := t.TempDir()
		for name, text := range map[string]string{"commit": commit, "steps": step + " " + verdict + " 1s\n", step + ".log": "", "complete": ""} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		return dir
	}
	list, err := nightly("today", "list")
	if err != nil {
		t.Fatal(list, err)
	}
	others := []string{"collect"}
	for _, step := range strings.Fields(list) {
		if step != "virtual" && step != "large" {
			others = append(others, part(step, "ok", string(commit)))
		}
	}
	gates := part("virtual", "ok", string(commit))
	for _, day := range []string{"2030-01-01", "2030-01-02"} {
		if out, err := nightly(day, slices.Concat(others, []string{gates})...); err != nil {
			t.Fatal(out, err)
		}
	}
	for name, c := range map[string]struct {
		parts  []string
		counts bool
	}{
		"all steps":                 {[]string{gates, part("large", "ok", string(commit))}, true},
		"without the optional step": {[]string{gates}, true},
		"the optional step failed":  {[]string{gates, part("large", "FAILED", string(commit))}, false},
		"without a required step":   {nil, false},
		"a step of another commit":  {[]string{part("virtual", "ok", "0123\n")}, false},
	} {
		_, collected := nightly("2030-01-03", slices.Concat(others, c.parts)...)
		if out, reported := nightly("2030-01-03", "report"); (collected == nil) != c.counts || (reported == nil) != c.counts {
			t.Errorf("%s: collect ends with %v, and the report with %v:\n%s", name, collected, reported, out)
		}
	}
}

func TestNightlyResumesWithoutRepeatingAStep(t *testing.T) {
	testenv.NeedLinux(t, "scripts/nightly.sh needs GNU date")
	c := newScratchClone(t, "checks", "passes", "skips", "../scripts/nightly.sh")
	c.write(".ci/checks.txt", "failing\n  core bad good\nkilled\n  edited killed\nlater\n  queued later\n")
	c.write("Makefile", "good bad killed later:\n\t@echo $@$(SCALE) >> ran\n\t@test $@ != bad\n\t@test $@ != killed || test -z '$(VICTIM)' || kill $(VICTIM)\n")
	c.commit()
	c.mustRun("! sh -c 'VICTIM=$$ exec scripts/nightly.sh run'")

	if out, err := c.run("echo >> Makefile && scripts/nightly.sh resume"); err == nil || !strings.Contains(out, "sources have changed") {
		t.Errorf("with other sources: %v\n%s", err, out)
	}
	if out, err := c.run("git checkout Makefile && scripts/nightly.sh resume"); err == nil || !strings.Contains(out, "later ok") {
		t.Errorf("the run must end, and keep its failure: %v\n%s", err, out)
	}
	if ran, _ := c.run("xargs < ran"); ran != "bad1 good1 killed1 killed1 later1\n" {
		t.Errorf("these steps ran: %s", ran)
	}
}
