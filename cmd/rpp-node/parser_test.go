package main

import (
	"bytes"
	"testing"

	"rpp-node/cmd/rpp-node/internal/cli"
)

// The parser for one command has only that command, and prints the same help as the whole parser.
func TestLineParserHasOneCommand(t *testing.T) {
	var whole bytes.Buffer
	all, err := newParser(&commands{}, &cli.Env{Out: &whole, Err: &whole}, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	for _, command := range all.Model.Children {
		args := []string{command.Name, "--help"}
		var part bytes.Buffer
		one, err := newLineParser(&commands{}, args, &cli.Env{Out: &part, Err: &part}, func(int) {})
		if err != nil {
			t.Fatal(err)
		}
		want := 1
		if command.Name == "man" || command.Name == "complete" {
			want = len(all.Model.Children)
		}
		if got := len(one.Model.Children); got != want {
			t.Errorf("%s: the parser has %d commands, want %d", command.Name, got, want)
		}
		whole.Reset()
		// After the help, both parsers may report missing arguments.
		_, _ = all.Parse(args)
		_, _ = one.Parse(args)
		if part.Len() == 0 || part.String() != whole.String() {
			t.Errorf("%s: the help is\n%s\nwant\n%s", command.Name, &part, &whole)
		}
	}
}
