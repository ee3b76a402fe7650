package main

import (
	"regexp"
	"testing"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/prover/testenv"
)

// The generated pages contain all help texts and the remedies of all error codes.
func TestHintsNameTheShortCommands(t *testing.T) {
	testenv.Long(t)
	parser, err := newParser(new(commands), &cli.Env{}, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	pages := readManualPage(t, "errors.md") + readManualPage(t, "cli.md")
	var visit func(n *kong.Node, typed string)
	visit = func(n *kong.Node, typed string) {
		if long := cli.LongForm(n); long != typed && len(n.Children) == 0 {
			hint := regexp.MustCompile("(?i)(run|with|use|see|from|by|which) (`|')(rpp-node )?" + long + `\b.*`)
			if found := hint.FindString(pages); found != "" {
				t.Errorf("name '%s' in: %s", typed, found)
			}
		}
		for _, child := range n.Children {
			visit(child, typed+" "+child.Name)
		}
	}
	for _, n := range parser.Model.Children {
		visit(n, n.Name)
	}
}
