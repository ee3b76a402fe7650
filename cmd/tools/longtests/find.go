package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// tierFunctions are the functions whose effect depends on -short.
var tierFunctions = []string{"testing.Short", "testenv.Long", "testenv.FullOnly"}

// testName matches the functions that 'go test -run' selects.
var testName = regexp.MustCompile(`^(Test|Fuzz|Example)($|[^a-z])`)

// references lists, for each name, the top-level declarations that mention the name. It ignores scopes and the types
// of methods, so it has more references than the program, but never fewer.
type references map[string][]string

// longTests returns the sorted names of the tests in a package's folder that can reach one of the tierFunctions.
func longTests(folder fs.FS) ([]string, error) {
	names, err := fs.Glob(folder, "*.go")
	if err != nil {
		return nil, err
	}
	users, tests := references{}, map[string]bool{}
	for _, name := range names {
		source, err := fs.ReadFile(folder, name)
		if err != nil {
			return nil, err
		}
		if !strings.HasSuffix(name, "_test.go") {
			if err := checkHelper(name, string(source)); err != nil {
				return nil, err
			}
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		for _, declaration := range file.Decls {
			users.add(declaration)
			if f, ok := declaration.(*ast.FuncDecl); ok && f.Recv == nil && testName.MatchString(f.Name.Name) {
				tests[f.Name.Name] = true
			}
		}
	}
	delete(tests, "TestMain")
	reached := users.reaching(tierFunctions)
	if !reached["TestMain"] && !reached["init"] { // These functions affect every test.
		maps.DeleteFunc(tests, func(test string, _ bool) bool { return !reached[test] })
	}
	return slices.Sorted(maps.Keys(tests)), nil
}

// checkHelper refuses a file that makes the tests of other packages depend on -short, because those tests would be missed.
func checkHelper(name, source string) error {
	if strings.HasPrefix(source, "package testenv\n") {
		return nil
	}
	for _, function := range tierFunctions {
		if strings.Contains(source, function+"(") {
			return fmt.Errorf("%s calls %s; move that call into the tests", name, function)
		}
	}
	return nil
}

func (r references) add(declaration ast.Decl) {
	switch d := declaration.(type) {
	case *ast.FuncDecl:
		if d.Body != nil {
			r.addMentions(d.Name.Name, d.Body)
		}
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			if variables, ok := spec.(*ast.ValueSpec); ok {
				for _, name := range variables.Names {
					r.addMentions(name.Name, variables)
				}
			}
		}
	}
}

func (r references) addMentions(user string, body ast.Node) {
	ast.Inspect(body, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.Ident:
			r[n.Name] = append(r[n.Name], user)
		case *ast.SelectorExpr:
			if pkg, ok := n.X.(*ast.Ident); ok {
				qualified := pkg.Name + "." + n.Sel.Name
				r[qualified] = append(r[qualified], user)
			}
		}
		return true
	})
}

// reaching returns the declarations that mention one of the names, directly or through other declarations.
func (r references) reaching(names []string) map[string]bool {
	reached := map[string]bool{}
	for pending := slices.Clone(names); len(pending) > 0; pending = pending[1:] {
		for _, user := range r[pending[0]] {
			if !reached[user] {
				reached[user] = true
				pending = append(pending, user)
			}
		}
	}
	return reached
}
