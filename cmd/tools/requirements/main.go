package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: requirements FILE")
		os.Exit(2)
	}
	page, err := page(filepath.Join("..", "..", ".."))
	if err == nil {
		err = os.WriteFile(os.Args[1], []byte(page), 0o644)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "requirements:", err)
		os.Exit(1)
	}
}

// page is the document; root is where the module lies.
func page(root string) (string, error) {
	var b strings.Builder
	var wrong []error
	b.WriteString("# What the runbook promises\n\n" +
		"Each promise with the test that shows it, and what that test says of itself.\n" +
		"`make generate` writes this page from `cmd/tools/requirements`.\n")
	for _, p := range parts {
		fmt.Fprintf(&b, "\n## %s\n\n| | promise | shown by |\n|---|---|---|\n", p.title)
		for _, r := range p.rows {
			var shown []string
			for _, s := range r.shown {
				words, err := evidence(root, s)
				if err != nil {
					wrong = append(wrong, fmt.Errorf("row %d: %w", r.number, err))
				}
				shown = append(shown, words)
			}
			if r.notYet != "" {
				shown = append(shown, "not kept: "+r.notYet)
			}
			if len(shown) == 0 {
				wrong = append(wrong, fmt.Errorf("row %d: nothing shows it", r.number))
			}
			fmt.Fprintf(&b, "| %d | %s | %s |\n", r.number, r.promise, strings.Join(shown, "<br>"))
		}
	}
	return b.String(), errors.Join(wrong...)
}

// evidence describes a test, a script or a gate, in its own words.
func evidence(root, what string) (string, error) {
	if target, ok := strings.CutPrefix(what, "make "); ok {
		b, err := os.ReadFile(filepath.Join(root, "Makefile"))
		if err != nil {
			return "", err
		}
		for line := range strings.Lines(string(b)) {
			if words, ok := strings.CutPrefix(line, target+":"); ok {
				_, help, _ := strings.Cut(words, "## ")
				return "`" + what + "`: " + strings.TrimSpace(help), nil
			}
		}
		return "", fmt.Errorf("there is no target %s", target)
	}
	dir, name, isTest := strings.Cut(what, ".Test")
	if !isTest {
		dir, name, isTest = strings.Cut(what, ".Fuzz")
		name = "Fuzz" + name
	} else {
		name = "Test" + name
	}
	if !isTest {
		if _, err := os.Stat(filepath.Join(root, what)); err != nil {
			return "", err
		}
		return "`" + what + "`", nil
	}
	doc, err := docOf(filepath.Join(root, dir), name)
	if err != nil {
		return "", err
	}
	return strings.TrimSuffix("`"+dir+"."+name+"`: "+doc, ": "), nil
}

// docOf is the first sentence about a test function in a folder.
func docOf(dir, name string) (string, error) {
	files, err := filepath.Glob(filepath.Join(dir, "*_test.go"))
	if err != nil {
		return "", err
	}
	for _, file := range files {
		f, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return "", err
		}
		for _, d := range f.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok && fn.Name.Name == name {
				text := strings.Join(strings.Fields(fn.Doc.Text()), " ")
				if i := strings.Index(text, ". "); i > 0 {
					text = text[:i+1]
				}
				return strings.ReplaceAll(text, "|", `\|`), nil
			}
		}
	}
	return "", fmt.Errorf("there is no %s in %s", name, dir)
}
