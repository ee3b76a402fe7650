package main

import (
	"path/filepath"
	"regexp"
	"strings"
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

func TestGuidesUseOnlyTheShortCommands(t *testing.T) {
	pages := []string{"../README.md", "runbook.md"}
	for _, folder := range []string{"use", "operate", "reference", "chain"} {
		files, err := filepath.Glob(manualPath(folder + "/*.md"))
		if err != nil || len(files) == 0 {
			t.Fatalf("docs/%s has no pages: %v", folder, err)
		}
		for _, file := range files {
			pages = append(pages, folder+"/"+filepath.Base(file))
		}
	}
	var longForms []string
	for _, c := range allCommands(t) {
		if !cli.IsLongForm(c) && len(c.Children) == 0 {
			longForms = append(longForms, cli.LongForm(c))
		}
	}
	long := regexp.MustCompile("(`|rpp-node )(" + strings.Join(longForms, "|") + `)\b`)
	for _, page := range pages {
		for _, found := range long.FindAllStringSubmatch(readManualPage(t, page), -1) {
			t.Errorf("%s: use the short form of '%s'", page, found[2])
		}
	}
}
