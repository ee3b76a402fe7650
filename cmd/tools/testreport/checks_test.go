package main

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/testenv"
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

// A mistake in the table would silently keep a check from running.
func TestTableOfChecks(t *testing.T) {
	makefile, prepare := readFile(t, "Makefile"), readFile(t, ".ci/prepare")
	valid := regexp.MustCompile(`^\S+ +(core +(main|idle|last) +\S+|(other|extra|large) +(main|idle|last) +\S+ +\S.*)$`)
	var names, paths []string
	for line := range strings.SplitSeq(readFile(t, ".ci/checks.txt"), "\n") {
		if line == "" || line[0] == '#' {
			continue
		}
		if !valid.MatchString(line) {
			t.Fatalf("invalid row: %s", line)
		}
		row := strings.Fields(line)
		if slices.Contains(names, row[0]) || !strings.Contains(makefile, "\n"+row[0]+":") {
			t.Errorf("%s is listed twice, or is not a make target", row[0])
		}
		for need := range strings.SplitSeq(row[3], ",") {
			if need != "-" && need != "rust" && !strings.Contains(prepare, "\nneed "+need+" ") {
				t.Errorf("%s needs %s, which .ci/prepare does not install", row[0], need)
			}
		}
		names = append(names, row[0])
		paths = append(paths, row[4:]...)
	}
	for _, target := range regexp.MustCompile(`(?m)^(gate-\S+):`).FindAllStringSubmatch(makefile, -1) {
		if !slices.Contains(names, target[1]) {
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

func TestChangedPathsSelectChecks(t *testing.T) {
	c := newScratchClone(t, "checks")
	c.write(".ci/checks.txt", "always core main -\nfirst other main - a\nsecond large idle - b *.s\n")
	for _, name := range []string{"a/file", "ab/file", "b/file", "go.mod"} {
		c.write(name, name)
	}
	c.commit()
	for change, want := range map[string]string{
		"echo >> ab/file":     "",
		"touch a/README.md":   "",
		"echo >> a/file":      "first\n",
		"touch ab/new.s":      "second\n",
		"git mv a/file b/new": "first\nsecond\n",
		"echo >> go.mod":      "first\nsecond\n",
	} {
		out, err := c.run("git reset -q --hard && git clean -qf && " + change + " && .ci/checks changed HEAD")
		if err != nil || out != want {
			t.Errorf("%s: selected %q, want %q (%v)", change, out, want, err)
		}
	}
	c.mustRun("! .ci/checks changed no-such-commit")
}

func TestAFailedCheckOfAnyLaneFailsTheRun(t *testing.T) {
	c := newScratchClone(t, "checks", "steps", "skips")
	c.write("Makefile", "good gate-later:\n\t@echo $@ ran at $(SCALE)\nbad:\n\t@false\nprevented:\n\t@printf 'missing\\troot\\n' >> $(RPP_SKIPS)\n")
	for _, lane := range []string{"main", "idle", "last"} {
		c.write(".ci/checks.txt", strings.ReplaceAll("good core main -\nbad core LANE -\nprevented core LANE -\ngate-later core LANE -\n", "LANE", lane))
		for _, check := range []string{"bad", "prevented"} {
			out, err := c.run("SCALE=10 .ci/steps --strict good " + check + " gate-later")
			if err == nil || !strings.HasSuffix(out, "steps FAILED: "+check+"\n") || strings.Contains(out, "gate-later ran") {
				t.Errorf("%s in the lane %s: %v\n%s", check, lane, err, out)
			}
		}
		out, err := c.run("SCALE=10 .ci/steps good prevented gate-later")
		if err != nil || !strings.Contains(out, "gate-later ran at 10") || !strings.HasSuffix(out, "skipped=1: root\n") {
			t.Errorf("the lane %s: %v\n%s", lane, err, out)
		}
	}
	c.mustRun("! .ci/steps good unknown")
}
