package requirements

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const repository = "../../.."

// Each requirement from 1 to 92 is listed once, with a check that exists. Only the requirement
// of identity proofs and recursive proofs may be marked as not met.
func TestEveryRequirementIsChecked(t *testing.T) {
	next := 1
	for _, p := range parts {
		for _, r := range p.rows {
			name := fmt.Sprintf("%s, requirement %d (%s)", p.title, r.number, r.promise)
			if r.number != next {
				t.Errorf("%s must have the number %d", name, next)
			}
			next++
			if r.notYet != "" && r.number != 28 {
				t.Errorf("%s is not met: %s", name, r.notYet)
			}
			if r.notYet == "" && len(r.shown) == 0 {
				t.Errorf("%s has no check", name)
			}
			findAll(t, name, r.shown)
		}
	}
	if next != 93 {
		t.Errorf("the last requirement is %d", next-1)
	}
}

// Each promise in the manual has checks that exist, and each entry of the table belongs to a heading in the manual.
func TestEveryPromiseIsChecked(t *testing.T) {
	read := func(name string) string {
		page, err := os.ReadFile(filepath.Join(repository, "docs", "reference", name))
		if err != nil {
			t.Fatal(err)
		}
		return string(page)
	}
	promised := read("guarantees.md") + read("threat-model.md")
	pages := promised + read("certificates.md")
	for heading, checks := range promises {
		if !strings.Contains(pages, "# "+heading+"\n") {
			t.Errorf("the guarantees, the threat model and the page on certificates have no heading %q", heading)
		}
		findAll(t, heading, checks)
	}
	for _, m := range regexp.MustCompile(`(?m)^### (.*)$`).FindAllStringSubmatch(promised, -1) {
		if heading := m[1]; len(promises[heading]) == 0 && !slices.Contains(withoutPromise, heading) {
			t.Errorf("the promise %q has no check", heading)
		}
	}
}

func TestMissingChecksAreFound(t *testing.T) {
	for _, check := range []string{"make gate-none", "cluster/node/local.TestNone", "prover/system/verifier.FuzzNone", "scripts/none.sh"} {
		if find(check) == nil {
			t.Errorf("%s does not exist, but it is accepted", check)
		}
	}
}

func findAll(t *testing.T, subject string, checks []string) {
	t.Helper()
	for _, check := range checks {
		if err := find(check); err != nil {
			t.Errorf("%s: %v", subject, err)
		}
	}
}

var testName = regexp.MustCompile(`^(.*)\.((?:Test|Fuzz)\w*)$`)

// find returns an error if a make target, a test or a path does not exist.
func find(check string) error {
	if target, ok := strings.CutPrefix(check, "make "); ok {
		return findLine(filepath.Join(repository, "Makefile"), target+":")
	}
	if m := testName.FindStringSubmatch(check); m != nil {
		return findLine(filepath.Join(repository, m[1], "*_test.go"), "func "+m[2]+"(")
	}
	_, err := os.Stat(filepath.Join(repository, check))
	return err
}

// findLine returns an error unless a file that matches the pattern has a line with the prefix.
func findLine(pattern, prefix string) error {
	files, err := filepath.Glob(pattern)
	if err != nil {
		return err
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		if strings.Contains("\n"+string(text), "\n"+prefix) {
			return nil
		}
	}
	return fmt.Errorf("no line of %s begins with %q", pattern, prefix)
}
