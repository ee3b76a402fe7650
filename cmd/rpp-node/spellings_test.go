package main

import (
	"io"
	"reflect"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
)

// parseLine parses a command line as the program does.
func parseLine(t *testing.T, line string) (*commands, *kong.Context) {
	t.Helper()
	var c commands
	args := strings.Fields(line)
	parser, err := newLineParser(&c, args, &cli.Env{Out: io.Discard, Err: io.Discard}, func(int) {}, acceptEquivalents(args))
	if err != nil {
		t.Fatal(err)
	}
	ctx, err := parser.Parse(args)
	if err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	return &c, ctx
}

func TestEachCommandIsShownOnce(t *testing.T) {
	shownAs := map[reflect.Type]string{}
	for _, c := range allCommands(t) {
		name := cli.CommandName(c)
		if other, found := shownAs[c.Target.Type()]; found {
			t.Errorf("'%s' and '%s' are one command", other, name)
		}
		shownAs[c.Target.Type()] = name
	}
}

func TestEquivalentWords(t *testing.T) {
	for line, want := range map[string]string{
		"jobs view 1":                      "jobs show",
		"jobs rm 1":                        "jobs delete",
		"job get 1":                        "jobs show",
		"jobs remove 1":                    "jobs delete",
		"token ls":                         "tokens list",
		"validator histories delete h":     "validator histories remove",
		"validator vrf show":               "validator vrf inspect",
		"circuits get mine":                "circuits show",
		"circuits inspect show":            "circuits inspect",
		"cluster drain status":             "cluster drain",
		"prove mine --output p":            "prove",
		"capacity measure pruning --out t": "capacity measure",
	} {
		if _, ctx := parseLine(t, line); cli.CommandName(ctx.Selected()) != want {
			t.Errorf("%s: the command is %q, want %q", line, ctx.Command(), want)
		}
	}
}
