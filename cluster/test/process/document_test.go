//go:build linux

package process

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// step is a command of a document, and what it says that the command prints.
type step struct {
	section string // the nearest heading
	machine string // "# on b" above it; the first one if there is none
	command string
	prints  []string // lines, in this order; … stands for anything; the last may be an exit code
}

// readSteps gives the commands of a document's shell blocks, top to bottom.
func readSteps(t *testing.T, file string) []step {
	b, err := os.ReadFile(filepath.Join("..", "..", "..", file))
	if err != nil {
		t.Fatal(err)
	}
	var steps []step
	var section, fence, machine string
	continued := false
	for line := range strings.Lines(string(b)) {
		line = strings.TrimSuffix(line, "\n")
		switch {
		case strings.HasPrefix(line, "```") && fence == "":
			fence, machine = strings.TrimPrefix(line, "```"), "a"
		case line == "```":
			fence, continued = "", false
		case fence == "" && strings.HasPrefix(line, "#"):
			section = strings.TrimLeft(line, "# ")
		case fence == "sh" && strings.HasPrefix(line, "# on "):
			machine = strings.TrimPrefix(line, "# on ")
		case fence == "sh" && continued:
			steps[len(steps)-1].command += "\n" + line
			continued = strings.HasSuffix(line, `\`)
		case fence == "sh" && line != "" && line[0] != '#':
			steps = append(steps, step{section: section, machine: machine, command: line})
			continued = strings.HasSuffix(line, `\`)
		case fence == "text" && len(steps) > 0:
			last := &steps[len(steps)-1]
			last.prints = append(last.prints, line)
		}
	}
	return steps
}

// missing is the first line that a command should have printed and did not; empty if none.
func (s step) missing(output string) string {
	for _, want := range s.prints {
		pattern := "(?m)^" + strings.ReplaceAll(regexp.QuoteMeta(want), "…", ".*") + "$"
		at := regexp.MustCompile(pattern).FindStringIndex(output)
		if at == nil {
			return want
		}
		output = output[at[1]:]
	}
	return ""
}

// fails says that the command is said to fail.
func (s step) fails() bool {
	return len(s.prints) > 0 && strings.HasPrefix(s.prints[len(s.prints)-1], "exit code ")
}
