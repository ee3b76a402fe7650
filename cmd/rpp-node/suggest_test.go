package main

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/help"
	"rpp-node/prover/platform/testenv"
)

// allCommands lists every visible command and group.
func allCommands(t *testing.T) (list []*kong.Node) {
	t.Helper()
	parser, err := newParser(&commands{}, &cli.Env{}, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	for queue := slices.Clone(parser.Model.Children); len(queue) > 0; queue = queue[1:] {
		if !queue[0].Hidden {
			list, queue = append(list, queue[0]), append(queue, queue[0].Children...)
		}
	}
	return list
}

// wordsOf returns the arguments that select a command.
func wordsOf(c *kong.Node) []string { return strings.Fields(help.CommandLine(c))[1:] }

func runLine(args ...string) (text string, code int) {
	var out bytes.Buffer
	code = run(args, &cli.Env{Out: &out, Err: &out})
	return out.String(), code
}

// typosOf returns a word with each swap, omission, doubling and substitution of a letter.
func typosOf(word string) (typos []string) {
	for i := range len(word) {
		typos = append(typos, word[:i]+word[i+1:], word[:i+1]+word[i:], word[:i]+"q"+word[i+1:])
		if i > 0 {
			typos = append(typos, word[:i-1]+word[i:i+1]+word[i-1:i]+word[i+1:])
		}
	}
	return slices.DeleteFunc(typos, func(typo string) bool { return typo == word })
}

func TestEveryTypoOfACommandGetsASuggestion(t *testing.T) {
	all := allCommands(t)
	root := all[0].Parent
	for _, c := range all {
		for _, typo := range append(typosOf(c.Name), strings.ToUpper(c.Name)) {
			isCommand := slices.ContainsFunc(c.Parent.Children, func(other *kong.Node) bool { return other.Name == typo })
			if isCommand || help.Synonyms[typo] != "" {
				continue
			}
			if got := help.SuggestCommand(root, c.Parent, typo); !strings.Contains(got, strconv.Quote(c.Name)) {
				t.Errorf("%s, typed as %s: the suggestion is %q", c.Path(), typo, got)
			}
		}
	}
}

// Groups with a default command take another path through the parser than other groups do.
func TestEveryGroupPrintsItsSuggestions(t *testing.T) {
	testenv.Long(t)
	for _, c := range allCommands(t) {
		if c != c.Parent.Children[0] && c.Parent.DefaultCmd == nil {
			continue
		}
		args := append(wordsOf(c.Parent), "q"+c.Name)
		if text, code := runLine(args...); code != exit.Usage || !strings.Contains(text, strconv.Quote(c.Name)) {
			t.Errorf("%v: exit %d: %s", args, code, text)
		}
	}
}

func TestEveryListAcceptsLs(t *testing.T) {
	for _, c := range allCommands(t) {
		if c.Name != "list" {
			continue
		}
		text, code := runLine(append(wordsOf(c.Parent), "ls", "-h")...)
		if code != exit.OK || !strings.HasPrefix(text, "Usage: "+help.CommandLine(c)+" [flags]") {
			t.Errorf("%s: exit %d: %s", c.Path(), code, text)
		}
	}
}

func TestSuggestedFlags(t *testing.T) {
	for line, want := range map[string]string{
		"jobs -n 1":               "-n; try --limit",
		"jobs --jq .":             "--jq; try --json",
		"jobs -x":                 "-x; 'rpp-node jobs --help' lists the flags",
		"jobs --all":              "--all; 'rpp-node jobs --help' lists the flags",
		"jobs --id 1":             "--id; 'rpp-node jobs --help' lists the flags",
		"jobs --stat failed":      `--stat, did you mean "--state"?`,
		"jobs 9f2c41d7 --timelin": `--timelin, did you mean "--timeline"?`,
		"jobs --jsno":             `--jsno, did you mean "--json"?`,
		"status -json":            `-json, did you mean "--json"?`,
		"submit mine --key k":     `--key, did you mean "--idempotency-key"?`,
		"submit --circut=a.bin":   `--circut, did you mean "--circuit"?`,
	} {
		if text, code := runLine(strings.Fields(line)...); code != exit.Usage || !strings.HasSuffix(text, "unknown flag "+want+"\n") {
			t.Errorf("%s: exit %d, want %q: %s", line, code, want, text)
		}
	}
}
