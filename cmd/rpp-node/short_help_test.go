package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/help"
)

func TestShortHelpOfEveryCommandFitsOneScreen(t *testing.T) {
	for _, c := range allCommands(t) {
		var b strings.Builder
		if err := help.PrintShort(&b, c); err != nil {
			t.Fatal(err)
		}
		text := b.String()
		lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
		if len(lines) > help.ScreenRows || slices.ContainsFunc(lines, func(line string) bool { return len(line) > help.ScreenColumns }) {
			t.Errorf("%s: the help does not fit:\n%s", c.Path(), text)
		}
		if len(c.Children) == 0 && c.Parent.DefaultCmd != c && !strings.Contains(text, "\nExamples:\n") {
			t.Errorf("%s: the help has no example:\n%s", c.Path(), text)
		}
		for _, f := range c.Flags {
			if f.Required && !strings.Contains(text, f.String()+"  ") {
				t.Errorf("%s: the help lacks the required flag --%s", c.Path(), f.Name)
			}
		}
		hasCircuit := slices.ContainsFunc(c.Flags, func(f *kong.Flag) bool { return f.Name == "circuit" })
		beforeFamily, _, _ := strings.Cut(text, "\n  --family")
		if hasCircuit && !strings.Contains(beforeFamily, "\n  --circuit") {
			t.Errorf("%s: --circuit does not come first:\n%s", c.Path(), text)
		}
	}
}

func TestMainEntriesExist(t *testing.T) {
	names := map[string][]string{}
	for _, c := range allCommands(t) {
		name := cli.CommandName(c)
		for _, f := range c.Flags {
			names[name] = append(names[name], f.Name)
		}
		for _, child := range c.Children {
			names[name] = append(names[name], child.Name)
		}
	}
	for command, entries := range help.MainEntries {
		for _, name := range entries {
			if !slices.Contains(names[command], name) {
				t.Errorf("%s has no flag or subcommand %s", command, name)
			}
		}
	}
}

func TestOnlyTheLongHelpHasEveryFlag(t *testing.T) {
	short, _ := runLine("submit", "-h")
	if !regexp.MustCompile(`\nFlags:\n  --circuit=`).MatchString(short) || strings.Contains(short, "--chain-id") {
		t.Errorf("the short help is\n%s", short)
	}
	if long := helpOf(t, "submit"); !strings.Contains(long, "--chain-id") {
		t.Errorf("the long help is\n%s", long)
	}
}
