package main

import (
	"strings"
	"testing"
)

// newReleasedClone has a release, and one later commit that only names that release.
func newReleasedClone(t *testing.T) scratchClone {
	c := newScratchClone(t, "checks", "passes", "steps", "skips")
	for name, text := range map[string]string{
		".ci/checks.txt": "first\n  core always\n  edited gate-a\n  inputs library :!library/unused\n" +
			"second\n  queued script\n  inputs *.s\n" +
			"third\n  queued slow\n  minutes 30\n  inputs program\n",
		"Makefile": "always:\n\t@true\n\n" +
			"gate-a: ## test ./program\n\t@! grep -rq bug ./tested\n\n" +
			"script:\n\t@.ci/script\n\n" +
			"slow:\n\t@true\n",
		".ci/script":          "#!/bin/sh\n",
		".gitignore":          "logs/\n",
		"go.mod":              "",
		"tested/testdata/x":   "",
		"library/a.go":        "",
		"library/unused/a.go": "",
		"program/main.go":     "package main\n",
	} {
		c.write(name, text)
	}
	c.commit()
	c.mustRun("mkdir -p docs/reference && printf '## Releases\\n- `%s`\\n' $(git rev-parse HEAD) > docs/reference/compatibility.md")
	c.commit()
	return c
}

func (c scratchClone) expect(line, want string) {
	c.t.Helper()
	out, err := c.run(line)
	if got := strings.Join(strings.Fields(out), " "); err != nil || got != want {
		c.t.Errorf("%s: got %q, want %q (%v)", line, got, want, err)
	}
}

func TestEditedInputsSelectTargets(t *testing.T) {
	c := newReleasedClone(t)
	for change, want := range map[string]string{
		"echo >> library/unused/a.go && touch library/README.md": "",

		"echo >> tested/testdata/x":                  "gate-a",
		"echo >> library/a.go && echo >> .ci/script": "gate-a script",
		"touch library/unused/new.s":                 "script",
		"git mv program/main.go library/unused/x":    "slow",
		"printf '\\t@false\\n' >> Makefile":          "slow",
		"echo >> go.mod":                             "gate-a script slow",
	} {
		c.expect("git reset -q --hard && git clean -qf && "+change+" && .ci/checks changed HEAD", want)
	}
	c.mustRun("! .ci/checks changed no-such-commit")
}

func TestATargetIsDueUntilItPassesWithCommittedSources(t *testing.T) {
	const run, due = ".ci/steps --strict gate-a", ".ci/checks due"
	c := newReleasedClone(t)
	c.expect(due, "")

	c.write("tested/testdata/x", "bug")
	c.commit()
	c.expect(due, "gate-a")
	c.mustRun("! " + run)
	c.expect(due, "gate-a")

	// An uncommitted repair says nothing about the commit.
	c.write("tested/testdata/x", "repaired")
	c.mustRun(run + " && git checkout -q tested")
	c.expect(due, "gate-a")

	c.write("tested/testdata/x", "repaired")
	c.commit()
	c.mustRun(run)
	c.expect(due, "")

	// A failure outweighs an earlier pass with the same inputs.
	c.mustRun("echo bug > tested/testdata/x && ! " + run + " && git checkout -q tested")
	c.expect(due, "gate-a")

	// A clone that lacks the tree of the last pass compares with the release.
	c.mustRun(run + " && git reset -q --hard HEAD~ && git reflog expire --expire=now --all && git gc -q --prune=now")
	c.expect(due, "gate-a")
}

func TestPostponedTargetsStayInTheQueue(t *testing.T) {
	const queue = ".ci/checks queue"
	c := newReleasedClone(t)
	c.write("new.s", "")
	c.commit()
	c.write("program/main.go", "")
	c.commit()
	c.expect(queue, "slow script")

	c.expect(".ci/steps --strict always --within 1200 slow script | tail -n 1 | cut -d ' ' -f 4-", "skipped=0; postponed: slow")
	c.expect(queue, "slow")

	// After a pass, the target's own time replaces that of the table.
	c.mustRun(".ci/steps --strict slow")
	c.write("program/main.go", "package other\n")
	c.commit()
	c.mustRun(".ci/steps --strict always --within 1200 slow")
	c.expect(queue, "")

	c.write(".ci/script", "#!/bin/sh\nexit 1\n")
	c.mustRun("! .ci/steps --strict always --within 1200 script")
}

func TestAChangeOfOneFolderHasTheShorterLimit(t *testing.T) {
	const limit, short, long = ".ci/checks limit", "1320", "3300"
	c := newReleasedClone(t)
	c.write("library/a.go", "package library\n")
	c.write("library/b.go", "package library\n")
	c.expect(limit, short)

	c.write("program/main.go", "")
	c.commit()
	c.expect(limit, long)

	c.mustRun(`. .ci/passes && record_pass run "$(committed_tree)" 1`)
	c.write("library/a.go", "")
	c.expect(limit, short)
}
