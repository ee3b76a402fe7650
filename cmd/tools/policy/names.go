package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"path"
	"regexp"
	"slices"
	"strings"
)

// nameWord matches one word of an identifier or a file name.
var nameWord = regexp.MustCompile(`[A-Z]?[a-z]+`)

// checkNames refuses declarations and Go files whose names contain a word of replacedWords.
// It checks no uses, because code must be able to refer to the frozen names.
func (t *tree) checkNames() (found []violation) {
	for _, s := range t.source {
		if ast.IsGenerated(s.syntax) {
			continue
		}
		check := func(name string, line int) {
			if slices.Contains(frozenNames[s.dir], name) {
				return
			}
			for _, word := range nameWord.FindAllString(name, -1) {
				if standard := standardTerm(word); standard != "" {
					found = append(found, violation{s.path, line, "names",
						fmt.Sprintf("%s contains the word %q: use %s", name, word, standard)})
				}
			}
		}
		check(path.Base(s.path), 0)
		ast.Inspect(s.syntax, func(n ast.Node) bool {
			for _, name := range declaredNames(n) {
				check(name.Name, s.line(name))
			}
			return true
		})
	}
	return found
}

// standardTerm returns the term that replaces a word, or "" if the word is allowed.
func standardTerm(word string) string {
	word = strings.ToLower(word)
	for _, r := range replacedWords {
		if slices.Contains(r.forms, word) {
			return r.standard
		}
	}
	return ""
}

// declaredNames returns the identifiers that a node declares.
func declaredNames(n ast.Node) []*ast.Ident {
	switch n := n.(type) {
	case *ast.FuncDecl:
		return []*ast.Ident{n.Name}
	case *ast.TypeSpec:
		return []*ast.Ident{n.Name}
	case *ast.ValueSpec:
		return n.Names
	case *ast.Field:
		return n.Names
	case *ast.AssignStmt:
		return definedBy(n.Tok, n.Lhs...)
	case *ast.RangeStmt:
		return definedBy(n.Tok, n.Key, n.Value)
	}
	return nil
}

// definedBy returns the variables on the left side of a short variable declaration, and nil for any other operator.
func definedBy(operator token.Token, left ...ast.Expr) (names []*ast.Ident) {
	if operator != token.DEFINE {
		return nil
	}
	for _, e := range left {
		if name, ok := e.(*ast.Ident); ok {
			names = append(names, name)
		}
	}
	return names
}
