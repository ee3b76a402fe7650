package scheduler

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// identifies reports whether an expression's value would identify a job, a circuit or a tenant in a text.
func identifies(info *types.Info, e ast.Expr) bool {
	typeName := ""
	if t := info.TypeOf(e); t != nil {
		typeName = strings.TrimLeft(types.TypeString(t, func(*types.Package) string { return "" }), "*[]")
	}
	if slices.Contains([]string{"JobID", "32]byte", "Job", "job", "lease", "Key", "AdmissionRequest", "tenant"}, typeName) {
		return true
	}
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return e.Name == "tenant"
	case *ast.SliceExpr:
		return identifies(info, e.X)
	case *ast.SelectorExpr:
		return e.Sel.Name == "Tenant" || e.Sel.Name == "name" && identifies(info, e.X)
	}
	return false
}

// textOperands returns the values that a node turns into text.
func textOperands(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.BinaryExpr:
		if n.Op == token.ADD {
			return []ast.Expr{n.X, n.Y}
		}
	case *ast.AssignStmt:
		if n.Tok == token.ADD_ASSIGN {
			return n.Rhs
		}
	case *ast.CallExpr:
		name := types.ExprString(n.Fun)
		if method, ok := n.Fun.(*ast.SelectorExpr); ok && method.Sel.Name == "String" {
			return []ast.Expr{method.X}
		}
		if strings.HasPrefix(name, "fmt.") || strings.HasPrefix(name, "hex.") || slices.Contains([]string{"waitingf", "decisionText", "truncateReason", "string"}, name) {
			return n.Args
		}
	}
	return nil
}

// identifyingTexts lists the expressions by which the package, with one more file, puts an identity into a text.
func identifyingTexts(t *testing.T, added string) (found []string) {
	t.Helper()
	positions := token.NewFileSet()
	var files []*ast.File
	parse := func(path string, source any) {
		file, err := parser.ParseFile(positions, path, source, 0)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	paths, _ := filepath.Glob("*.go") // The pattern is valid.
	for _, path := range paths {
		if !strings.HasSuffix(path, "_test.go") {
			parse(path, nil)
		}
	}
	parse("added.go", "package scheduler\n"+added)
	// The imports stay unresolved, which is an error, but the package's own types are enough here.
	info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{}}
	_, _ = (&types.Config{Error: func(error) {}}).Check("scheduler", positions, files, info)
	for _, file := range files {
		ast.Inspect(file, func(n ast.Node) bool {
			if f, ok := n.(*ast.FuncDecl); ok && (f.Name.Name == "recordTenantDecision" || f.Name.Name == "String") {
				return false
			}
			for _, e := range textOperands(n) {
				if identifies(info, e) {
					found = append(found, positions.Position(e.Pos()).String()+": "+types.ExprString(e))
				}
			}
			return true
		})
	}
	return found
}

func TestNoReasonIsBuiltFromAnIdentity(t *testing.T) {
	for _, place := range identifyingTexts(t, "") {
		t.Errorf("%s is written into a text that a tenant may read; use OtherJob and the field Other", place)
	}
}

func TestCheckOfReasonsFindsPlantedIdentities(t *testing.T) {
	planted := []string{
		`fmt.Sprintf("job %s", l.job.ID)`,
		`fmt.Sprintf("%x", l.job.Spec[:6])`,
		`fmt.Sprint(l.job.Key.Circuit)`,
		`fmt.Sprintf("%v", l.job)`,
		`"behind " + l.displacedJob.String()`,
		`"of " + l.job.Tenant`,
		`waitingf(WaitBlocked, "%s", l.job.tenant.name)`,
	}
	source := "import \"fmt\"\nfunc planted(l *lease) {\n_ = " + strings.Join(planted, "\n_ = ") + "\n}"
	if found := identifyingTexts(t, source); len(found) != len(planted) {
		t.Errorf("of %d planted identities, the check has found %q", len(planted), found)
	}
}
