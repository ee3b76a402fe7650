package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/help"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/platform/testenv"
)

func TestDefaultDataDirectory(t *testing.T) {
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	for _, name := range []string{"local", "installed"} {
		var out bytes.Buffer
		if code := run([]string{"init", "--data", at(name)}, &cli.Env{Out: &out, Err: &out}); code != exit.OK {
			t.Fatalf("init: exit %d: %s", code, &out)
		}
	}
	if err := os.Mkdir(at("checkout"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(at("program"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ local, installed, want string }{
		{"local", "installed", "local"},
		{"absent", "installed", "installed"},
		{"checkout", "installed", "installed"},
		{"program", "installed", "installed"},
		{"absent", "checkout", "absent"},
		{"absent", "program", "absent"},
	} {
		if got := remote.ChooseDataDir(at(c.local), at(c.installed)); got != at(c.want) {
			t.Errorf("with %s and %s, the default is %s, want %s", c.local, c.installed, got, c.want)
		}
	}
}

func TestMisplacedCommandsAreSuggested(t *testing.T) {
	testenv.Long(t)
	want := map[string]string{
		"members":           "try 'rpp-node cluster members'",
		"cluster health":    "try 'rpp-node validator health'",
		"cluster status":    "try 'rpp-node status'",
		"cluster submit":    "try 'rpp-node submit'\n",
		"tokens delete X":   "try 'rpp-node tokens revoke'\n",
		"token remove X":    "try 'rpp-node tokens revoke'\n",
		"workr":             `did you mean "worker"`,
		"jobs frobnicate 1": "'rpp-node jobs --help' lists the commands",
		"jobs stop 1":       "try 'rpp-node jobs cancel'",
		"membrs":            "try 'rpp-node cluster members'",
		"man jobs lsit":     `did you mean "list"`,
		"help jbos":         `did you mean "jobs"`,
		"version status":    "unexpected argument status\n",
	}
	for word, command := range help.Synonyms {
		want[word] = "try 'rpp-node " + command + "'"
		var out bytes.Buffer
		if code := run(append(strings.Fields(command), "--help"), &cli.Env{Out: &out, Err: &out}); code != exit.OK {
			t.Errorf("%s stands for %q, which is no command: %s", word, command, &out)
		}
	}
	for line, text := range want {
		var out bytes.Buffer
		if code := run(strings.Fields(line), &cli.Env{Out: &out, Err: &out}); code != exit.Usage || !strings.Contains(out.String(), text) {
			t.Errorf("%s: exit %d, want %d with %q: %s", line, code, exit.Usage, text, &out)
		}
	}
}

func TestHelpIsGrouped(t *testing.T) {
	var out bytes.Buffer
	run([]string{"help", "--all"}, &cli.Env{Out: &out, Err: &out})
	for _, title := range commandGroups {
		if strings.Count(out.String(), "\n"+title+"\n") != 1 {
			t.Errorf("the help lacks the heading %q", title)
		}
	}
	if strings.Contains(out.String(), "\nCommands:\n") {
		t.Errorf("a command has no group tag:\n%s", &out)
	}
}

func TestHelpHasOneLineForEachCommand(t *testing.T) {
	t.Setenv("COLUMNS", "80")
	var out bytes.Buffer
	e := &cli.Env{Out: &out, Err: &out}
	run([]string{"help", "--all"}, e)
	parser, err := newParser(&commands{}, e, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range parser.Model.Children {
		line := regexp.MustCompile(`(?m)^  ` + c.Name + `  +` + regexp.QuoteMeta(c.Help) + `$`)
		if line.Match(out.Bytes()) == c.Hidden {
			t.Errorf("%s (hidden: %t): want one line for each visible command:\n%s", c.Name, c.Hidden, &out)
		}
	}
	out.Reset()
	run([]string{"cluster", "--help"}, e)
	if !strings.Contains(out.String(), "quarantine add") {
		t.Errorf("the help of a command lacks its subcommands:\n%s", &out)
	}
}

func helpOf(t *testing.T, args ...string) string {
	t.Helper()
	var out bytes.Buffer
	if code := run(append(args, "--help"), &cli.Env{Out: &out, Err: &out}); code != exit.OK {
		t.Fatalf("%v: exit %d: %s", args, code, &out)
	}
	return out.String()
}

func TestHelpFitsOneScreen(t *testing.T) {
	text := helpOf(t)
	if lines := strings.Count(text, "\n"); lines > 40 {
		t.Errorf("the help has %d lines:\n%s", lines, text)
	}
	for line := range strings.SplitSeq(text, "\n") {
		if len(line) > 80 {
			t.Errorf("a line has %d columns: %s", len(line), line)
		}
	}
	examples := regexp.MustCompile(`(?m)^  rpp-node ([^#]+)#`).FindAllStringSubmatch(text, -1)
	if len(examples) != 3 {
		t.Fatalf("the help has %d examples:\n%s", len(examples), text)
	}
	dir := t.TempDir()
	for _, example := range examples {
		cmd := exec.CommandContext(t.Context(), "rpp-node", strings.Fields(example[1])...) // testscript has put it in the path
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", example[1], err, out)
		}
	}
}

func TestOwnFlagsComeFirst(t *testing.T) {
	t.Setenv("COLUMNS", "80")
	text := helpOf(t, "jobs", "list")
	if !regexp.MustCompile(`(?s)\n +--state=.*\n +--api=.*\nGlobal flags: [^\n]*--device[^\n]*\n$`).MatchString(text) || strings.Count(text, "--device") != 1 {
		t.Errorf("want the command's flags, the connection flags, and one line of global flags:\n%s", text)
	}
}

// The help and the error for a missing flag show each flag with its placeholder.
func TestPlaceholdersShowNoGoTypes(t *testing.T) {
	parser, err := newParser(&commands{}, &cli.Env{}, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	leaked := regexp.MustCompile(`=(U?INT|FLOAT|STRING|BYTE-SIZE|"")|\.\.\.,\.\.\.`)
	_ = kong.Visit(parser.Model, func(at kong.Visitable, next kong.Next) error {
		if f, ok := at.(*kong.Flag); ok && leaked.MatchString(f.Summary()) {
			t.Errorf("a flag is shown as %s", f.Summary())
		}
		return next(nil)
	})
}
