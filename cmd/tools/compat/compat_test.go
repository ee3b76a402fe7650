package main

import (
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"

	"rpp-node/cmd/tools/internal/typecheck"
)

func parse(t *testing.T, source string) *packages.Package {
	t.Helper()
	p := &packages.Package{
		Fset:      token.NewFileSet(),
		TypesInfo: &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}},
	}
	f, err := parser.ParseFile(p.Fset, "p.go", "package p\n"+source, 0)
	if err != nil {
		t.Fatal(err)
	}
	p.Syntax = []*ast.File{f}
	c := types.Config{Importer: importer.ForCompiler(p.Fset, "source", nil)}
	if p.Types, err = c.Check("p", p.Fset, p.Syntax, p.TypesInfo); err != nil {
		t.Fatal(err)
	}
	return p
}

func TestBreaksOfGoAreNoticed(t *testing.T) {
	const (
		plain   = "type T struct{ A int; Next *T }; func (*T) M(int) {}; func F(T) {}"
		generic = "type Of[E any] struct{ A E; Next *Of[E] }; func (*Of[E]) M(E) {}; type T = Of[int]; func F(Of[int]) {}"
	)
	for _, c := range []struct {
		name, old, today string
		want             string // part of the break, empty for none
	}{
		{"a function is gone", "func F() {}", "", "F: removed"},
		{"a parameter more", "func F() {}", "func F(int) {}", "F: changed"},
		{"a field is gone", "type T struct{ A, B int }", "type T struct{ A int }", "T.B: removed"},
		{"a constant is another", "const C = 1", "const C = 2", "C: value changed"},
		{"what users implement has a method more", "type I interface{ A() }", "type I interface{ A(); B() }", "I.B: added"},
		{"a call more", "type JobServiceClient interface{ A() }", "type JobServiceClient interface{ A(); B() }", ""},
		{"a call is gone", "type JobServiceClient interface{ A(); B() }", "type JobServiceClient interface{ A() }", "B: removed"},
		{"more of everything", "func F() {}; type T struct{ A int }", "func F() {}; func G() {}; type T struct{ A, B int }", ""},
		{"a constant at the end", "type K int; const (A K = iota; B)", "type K int; const (A K = iota; B; C)", ""},
		{"a constant in the middle", "type K int; const (A K = iota; B)", "type K int; const (A K = iota; C; B)", "B: value changed"},
		{"an alias of an instance", plain, generic, ""},
		{"an alias of another instance", plain, strings.Replace(generic, "= Of[int]", "= Of[uint]", 1), "T.A: changed"},
		{"an instance lacks a field", plain, strings.Replace(generic, "A E;", "", 1), "T.A: removed"},
		{"an instance lacks a method", plain, strings.Replace(generic, ") M(", ") N(", 1), "M: removed"},
		{"a method of an instance is another", plain, strings.Replace(generic, "M(E)", "M([]E)", 1), "M: changed"},
		{"a function takes another instance", plain, strings.Replace(generic, "F(Of[int])", "F(Of[uint])", 1), "F: changed"},
		{"a function has become generic", plain, strings.Replace(generic, "F(Of[int])", "F[E any](Of[E])", 1), "F: changed"},
		{"a generic type lacks a field", generic, strings.Replace(generic, "A E;", "", 1), "A: removed"},
		{"a new method", "type T struct{}", "type T struct{}; func (T) M() {}", ""},
		{"a slice in a struct that has one", "type T struct{ A []int }", "type T struct{ A, B []int }", ""},
		{"a slice in a comparable struct", "type T struct{ A int }", "type T struct{ A int; B []int }", "old is comparable"},
		{"a pointer in a comparable struct", "type T struct{ A int }", "type T struct{ A int; B *[]int }", ""},
	} {
		found := breaks(map[string]*types.Package{"p": parse(t, c.old).Types}, map[string]*types.Package{"p": parse(t, c.today).Types})
		if c.want == "" && len(found) > 0 || c.want != "" && (len(found) == 0 || !strings.Contains(strings.Join(found, "\n"), c.want)) {
			t.Errorf("%s: %q, want %q", c.name, found, c.want)
		}
	}
	if found := breaks(map[string]*types.Package{"p": parse(t, "").Types}, nil); len(found) != 1 {
		t.Errorf("a package that is gone: %q", found)
	}
	if found := breaks(nil, map[string]*types.Package{"p": parse(t, "func F() {}").Types}); len(found) != 0 {
		t.Errorf("a new package: %q", found)
	}
}

func TestMovedTypesAreCompared(t *testing.T) {
	const released = "type T struct{ A int }; func (T) M() {}"
	// Package q uses the type of package p, which may have moved to the package "moved".
	build := func(moved, p string) map[string]*types.Package {
		checked := typecheck.Imports{}
		for _, s := range [][2]string{{"moved", moved}, {"p", p}, {"q", `import "rpp-node/p"; func F(p.T) {}`}} {
			files := token.NewFileSet()
			f, err := parser.ParseFile(files, "", "package "+s[0]+"\n"+s[1], 0)
			if err != nil {
				t.Fatal(err)
			}
			pkg, err := (&types.Config{Importer: checked}).Check(module+s[0], files, []*ast.File{f}, nil)
			if err != nil {
				t.Fatal(err)
			}
			checked[pkg.Path()] = &packages.Package{Types: pkg}
		}
		return map[string]*types.Package{"p": checked[module+"p"].Types, "q": checked[module+"q"].Types}
	}
	for moved, want := range map[string]string{
		released:                           "",
		"type T struct{ A int }":           "p: T.M: removed",
		"type T struct{}; func (T) M() {}": "p: T.A: removed",
	} {
		found := breaks(build("", released), build(moved, `import "rpp-node/moved"; type T = moved.T`))
		if got := strings.Join(found, "\n"); got != want {
			t.Errorf("%s: %q, want %q", moved, got, want)
		}
	}
}

const command = `
func writeJSON(w, v any) error { return nil }
type line struct {
	Name string ` + "`json:\"name\"`" + `
	Size int    ` + "`json:\"size,omitempty\"`" + `
	none int
	Skip int    ` + "`json:\"-\"`" + `
}
type listCmd struct{}
func (c *listCmd) Run() error { return writeJSON(nil, map[string]any{"x": 1}) }
type showCmd struct{}
func (c *showCmd) Run() error { return writeJSON(nil, []line{}) }
`

func TestFieldsOfOutput(t *testing.T) {
	was := output(parse(t, command))
	for _, f := range []string{"showCmd[].name text", "showCmd[].size number"} {
		if !was[f] {
			t.Errorf("%q is not seen in %v", f, was)
		}
	}
	if len(was) != 2 {
		t.Errorf("fields: %v", was)
	}
	if found := gone(was, output(parse(t, strings.Replace(command, "none int", "More int", 1)))); len(found) != 0 {
		t.Errorf("a new field: %q", found)
	}
	for what, is := range map[string]string{
		"showCmd[].name": strings.Replace(command, `json:"name"`, `json:"title"`, 1),
		"showCmd[].size": strings.Replace(command, "Size int", "Size string", 1),
	} {
		if found := gone(was, output(parse(t, is))); len(found) != 1 || !strings.Contains(found[0], what) {
			t.Errorf("%s: %q", what, found)
		}
	}
}

func TestItems(t *testing.T) {
	page := "# A\n\n## One\n\n- `a`\n- `b/c`, which is\n\ntext `d`\n\n## Two\n\n- `e`\n"
	if got := items(page, "## One"); !slices.Equal(got, []string{"a", "b/c"}) {
		t.Errorf("%q", got)
	}
}
