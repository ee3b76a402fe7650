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
	"testing/fstest"

	"golang.org/x/tools/go/packages"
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

func TestChangesOfListedNamesAreNoticed(t *testing.T) {
	const (
		plain   = "type T struct{ A int; B bool }; func (*T) M(int) {}; func F(T) {}"
		generic = "type Of[E any] struct{ A E; B bool }; func (*Of[E]) M(E) {}; type T = Of[int]; func F(T) {}"
	)
	for _, c := range []struct {
		name, old, today string
		want             string // part of the break, empty for none
	}{
		{"a function is gone", "func F() {}", "", "F is gone"},
		{"a parameter more", "func F() {}", "func F(int) {}", "F has changed"},
		{"a field is gone", "type T struct{ A, B int }", "type T struct{ A int }", "T.B is gone"},
		{"a constant is another", "const C = 1", "const C = 2", "C has changed"},
		{"what users implement has a method more", "type I interface{ A() }", "type I interface{ A(); B() }", "I has changed"},
		{"a parameter has another name", "func F(a int, f func(b int)) {}", "func F(c int, g func(d int)) {}", ""},
		{"a method needs a pointer", "type T struct{}; func (T) M() {}", "type T struct{}; func (*T) M() {}", "T.M has changed"},
		{"a field is embedded", "type T struct{ A int }", "type T struct{ u }; type u struct{ A int }", ""},
		{"more of everything", "func F() {}; type T struct{ A int }", "func F() {}; func G() {}; type T struct{ A, B int }", ""},
		{"a constant at the end", "type K int; const (A K = iota; B)", "type K int; const (A K = iota; B; C)", ""},
		{"a constant in the middle", "type K int; const (A K = iota; B)", "type K int; const (A K = iota; C; B)", "B has changed"},
		{"an alias of an instance", plain, generic, ""},
		{"an alias of another instance", plain, strings.Replace(generic, "= Of[int]", "= Of[uint]", 1), "T.A has changed"},
		{"an instance lacks a field", plain, strings.Replace(generic, "A E;", "", 1), "T.A is gone"},
		{"an instance lacks a method", plain, strings.Replace(generic, ") M(", ") N(", 1), "T.M is gone"},
		{"a method of an instance is another", plain, strings.Replace(generic, "M(E)", "M([]E)", 1), "T.M has changed"},
		{"a function takes another instance", plain, strings.Replace(generic, "F(T)", "F(Of[uint])", 1), "F has changed"},
		{"a function has become generic", plain, strings.Replace(generic, "F(T)", "F[E any](Of[E])", 1), "F has changed"},
		{"a generic type lacks a field", generic, strings.Replace(generic, "A E;", "", 1), "Of.A is gone"},
		{"a new method", "type T struct{}", "type T struct{}; func (T) M() {}", ""},
		{"a slice in a struct that has one", "type T struct{ A []int }", "type T struct{ A, B []int }", ""},
		{"a slice in a comparable struct", "type T struct{ A int }", "type T struct{ A int; B []int }", "T has changed"},
		{"a pointer in a comparable struct", "type T struct{ A int }", "type T struct{ A int; B *[]int }", ""},
	} {
		found := changed(declarations(parse(t, c.old).Types), declarations(parse(t, c.today).Types))
		if c.want == "" && len(found) > 0 || c.want != "" && (len(found) == 0 || !strings.Contains(strings.Join(found, "\n"), c.want)) {
			t.Errorf("%s: %q, want %q", c.name, found, c.want)
		}
	}
}

func TestShownNamesMustBeListed(t *testing.T) {
	listed := parseNames("# A comment.\n\nprover/p3.Compile func()\nprover/chain/tree.New func()\n")
	declared := names{"prover/p3.Compile": "func()", "prover/p3.Config.Floor": "field int", "prover/merkle/tree.New": "func(int)", "prover/engine/ntt.Extend": "func()"}
	found, err := unlisted(fstest.MapFS{
		"README.md":             {Data: []byte("Call `p3.Compile`, `tree.New` and `circuit.Prove`.")},
		"docs/use/go.md":        {Data: []byte("Set `p3.Config.Floor`.")},
		"docs/internals/ntt.md": {Data: []byte("`ntt.Extend` is fast.")},
	}, listed, declared)
	want := []string{"docs/use/go.md shows a name that the list lacks: prover/p3.Config.Floor field int"}
	if err != nil || !slices.Equal(found, want) {
		t.Errorf("got %q, %v; want %q", found, err, want)
	}
	if got := listed.packages(); !slices.Equal(got, []string{"prover/chain/tree", "prover/p3"}) {
		t.Errorf("the packages are %q", got)
	}
}

const command = `
var output struct{ WriteJSON func(w, v any) error }
type line struct {
	Name string ` + "`json:\"name\"`" + `
	Size int    ` + "`json:\"size,omitempty\"`" + `
	none int
	Skip int    ` + "`json:\"-\"`" + `
}
type listCmd struct{}
func (c *listCmd) Run() error { return output.WriteJSON(nil, map[string]any{"x": 1}) }
type showCmd struct{}
func (c *showCmd) Run() error { return output.WriteJSON(nil, []line{}) }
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
