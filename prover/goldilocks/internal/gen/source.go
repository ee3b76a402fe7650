package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// The markers of source files.
const (
	narrowOnly = "//width:31"
	anyWidth   = "//width:any"
	bothWidths = "//width:both"
)

var (
	markerLine = regexp.MustCompile(`(?m)^//width:.*$`)
	// directives are left out of a copy, because they apply to the source alone.
	directives      = regexp.MustCompile(`(?m)^//(width:|go:generate ).*\n`)
	forArchitecture = regexp.MustCompile(`_(amd64|arm64|other)(_test)?\.go$`)
)

// source is a file of a listed package.
type source struct {
	name, text, marker string
	syntax             *ast.File
}

func readSource(path string) (*source, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	s := &source{name: filepath.Base(path), text: string(text), marker: string(markerLine.Find(text))}
	if !slices.Contains([]string{"", narrowOnly, anyWidth, bothWidths}, s.marker) {
		return nil, fmt.Errorf("%s has the unknown marker %s", path, s.marker)
	}
	s.syntax, err = parser.ParseFile(token.NewFileSet(), path, text, parser.SkipObjectResolution)
	return s, err
}

func (s *source) copied() bool {
	if strings.HasSuffix(s.name, "_test.go") {
		return s.marker == bothWidths
	}
	return s.marker == "" && s.name != "doc.go" && !forArchitecture.MatchString(s.name)
}

// rewritten returns the text, with its imports of listed packages replaced by those of their copies.
func (s *source) rewritten() string {
	text := s.text
	for _, spec := range slices.Backward(s.syntax.Imports) {
		path, _ := strconv.Unquote(spec.Path.Value)
		if name, ours := strings.CutPrefix(path, sourcePrefix); ours && slices.Contains(packages, name) {
			at := int(spec.Path.Pos() - s.syntax.FileStart)
			text = text[:at] + strconv.Quote(sourcePrefix+copyOf(name)) + text[at+len(spec.Path.Value):]
		}
	}
	return directives.ReplaceAllString(text, "")
}
