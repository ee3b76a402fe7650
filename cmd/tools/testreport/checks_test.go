package main

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/platform/testenv"
)

const repository = "../../../"

func readFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(repository + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// A mistake in the table would silently keep a target from running.
func TestTableOfChecks(t *testing.T) {
	makefile, prepare := readFile(t, "Makefile"), readFile(t, ".ci/prepare")
	valid := regexp.MustCompile(`^([a-z]+|  ((core|edited|queued|extra|needs|inputs) +\S.*|minutes +\d+|lane +idle|runner +large))$`)
	var targets, paths []string
	for line := range strings.SplitSeq(readFile(t, ".ci/checks.txt"), "\n") {
		if line == "" || line[0] == '#' {
			continue
		}
		if !valid.MatchString(line) {
			t.Fatalf("invalid line: %s", line)
		}
		words := strings.Fields(line)
		for _, word := range words[1:] {
			switch words[0] {
			case "core", "edited", "queued", "extra":
				if slices.Contains(targets, word) || !strings.Contains(makefile, "\n"+word+":") {
					t.Errorf("%s is listed twice, or is not a make target", word)
				}
				targets = append(targets, word)
			case "needs":
				if word != "rust" && !strings.Contains(prepare, "\nneed "+word+" ") && !strings.Contains(prepare, "\nrequire "+word+" ") {
					t.Errorf("a check needs %s, which .ci/prepare neither installs nor requires", word)
				}
			case "inputs":
				paths = append(paths, strings.TrimPrefix(word, ":!"))
			}
		}
	}
	for _, target := range regexp.MustCompile(`(?m)^(gate-\S+):`).FindAllStringSubmatch(makefile, -1) {
		if !slices.Contains(targets, target[1]) {
			t.Errorf("the table lacks %s", target[1])
		}
	}

	if _, err := os.Stat(repository + ".git"); err != nil {
		testenv.SkipMissing(t, "the paths need a git checkout")
	}
	var unmatched strings.Builder
	list := exec.Command("git", append([]string{"-C", repository, "ls-files", "--error-unmatch", "--"}, paths...)...)
	list.Stderr = &unmatched
	if err := list.Run(); err != nil {
		t.Errorf("%v\n%s", err, &unmatched)
	}
}

func TestAFailedTargetFailsTheRunAndHidesNoOther(t *testing.T) {
	c := newScratchClone(t, "checks", "passes", "steps", "skips")
	c.mustRun("git init -q")
	c.write("Makefile", "good gate-later:\n\t@echo $@ ran at $(SCALE)\nbad:\n\t@false\nprevented:\n\t@printf 'missing\\troot\\n' >> $(RPP_SKIPS)\n")
	for _, lane := range []string{"main", "idle"} {
		c.write(".ci/checks.txt", "first\n  core good\nsecond\n  core bad prevented gate-later\n  lane "+lane+"\n")
		out, err := c.run("SCALE=10 .ci/steps --strict good bad prevented gate-later")
		if err == nil || !strings.HasSuffix(out, "steps FAILED: bad prevented\n") || !strings.Contains(out, "gate-later ran") {
			t.Errorf("failures in the lane %s: %v\n%s", lane, err, out)
		}
		out, err = c.run("SCALE=10 .ci/steps good prevented gate-later")
		if err != nil || !strings.Contains(out, "gate-later ran at 10") || !strings.HasSuffix(out, "skipped=1: root\n") {
			t.Errorf("the lane %s: %v\n%s", lane, err, out)
		}
	}
	c.mustRun("! .ci/steps good unknown")
}

func TestAFailedTestOfAGateHidesNoOther(t *testing.T) {
	c := newScratchClone(t, "gate", "skips")
	c.write("bin/go", "#!/bin/sh\ncase $* in\nrun*) cat ;;\n*TestBad*) echo 'the cause'; exit 1 ;;\n*) echo 'good figure=1' ;;\nesac\n")
	out, err := c.run("PATH=$PWD/bin:$PATH .ci/gate gate-sample bad ./p TestBad good ./p TestGood silent ./p TestSilent")
	if err == nil || !strings.HasPrefix(out, "the cause\ngood figure=1\n") || !strings.HasSuffix(out, "FAILED: TestBad TestSilent\n") {
		t.Errorf("%v\n%s", err, out)
	}
	c.mustRun("PATH=$PWD/bin:$PATH .ci/gate gate-sample good ./p TestGood")
}

func TestAFailedPartHidesNoOther(t *testing.T) {
	c := newScratchClone(t, "parts")
	c.write("script", "set -e\n. .ci/parts\nbad() { false; touch continued; }\npart $1\npart touch later\nend_parts\n")
	for _, shell := range []string{"sh", "bash"} {
		c.mustRun("rm -f later && ! " + shell + " script bad && test -e later && test ! -e continued && " + shell + " script true")
	}
}
