package scheduler

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// owners gives the types whose methods may change a field, or anything below that field.
var owners = map[string][]string{
	"groups": {"groups"}, "groupState": {"groups", "jobGroupState"}, "hold": {"groups"}, "excludedUntil": {"groups"}, "link": {"groups"},
	"mayJoinAt": {"groups"}, "freeSince": {"groups"}, "group": {"groups"}, "participants": {"groups", "group"},
	"checks":    {"checks", "jobChecks"},
	"blame":     {"blame", "jobBlame"},
	"suspicion": {"suspicion"}, "Suspects": {"suspicion"},
	"quarantine": {"quarantine"}, "quarantined": {"quarantine"},
	"fairness": {"fairness"}, "limits": {"fairness"}, "virtualTime": {"fairness"},
	"consensusVirtualTime": {"fairness"}, "consensusPaidUntil": {"fairness"},
	"prepaid": {"fairness"}, "consensusPrepaid": {"fairness"}, "used": {"fairness"}, "promoted": {"fairness"},
	"attachments": {"attachments"}, "caller": {"attachments"},
	"roleKind": {"role"}, "phase": {"lease"}, "revocation": {"lease"}, "thief": {"lease"}, "feed": {"lease"},
	"start": {"leaseClock"}, "predicted": {"leaseClock"}, "pausedFor": {"leaseClock"}, "ranBeforeStart": {"leaseClock"}, "ageUnknown": {"leaseClock"},
	"progressLost": {"preemption"},
}

// changedBy returns the expressions that a statement or a call of a built-in function changes.
func changedBy(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.AssignStmt:
		return n.Lhs
	case *ast.IncDecStmt:
		return []ast.Expr{n.X}
	case *ast.CallExpr:
		if name, ok := n.Fun.(*ast.Ident); ok && (name.Name == "delete" || name.Name == "clear") {
			return n.Args[:1]
		}
	}
	return nil
}

// fieldsIn returns the names of the fields that an expression selects.
func fieldsIn(e ast.Expr) []string {
	switch e := e.(type) {
	case *ast.SelectorExpr:
		return append(fieldsIn(e.X), e.Sel.Name)
	case *ast.IndexExpr:
		return fieldsIn(e.X)
	}
	return nil
}

func receiverOf(f *ast.FuncDecl) string {
	if f.Recv != nil {
		if pointer, ok := f.Recv.List[0].Type.(*ast.StarExpr); ok {
			if name, ok := pointer.X.(*ast.Ident); ok {
				return name.Name
			}
		}
	}
	return ""
}

func TestOnlyItsOwnerChangesState(t *testing.T) {
	files, _ := filepath.Glob("*.go")
	positions, changed := token.NewFileSet(), map[string]bool{}
	for _, name := range slices.DeleteFunc(files, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		file, err := parser.ParseFile(positions, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, declaration := range file.Decls {
			f, ok := declaration.(*ast.FuncDecl)
			if !ok {
				continue
			}
			ast.Inspect(f, func(n ast.Node) bool {
				for _, e := range changedBy(n) {
					for _, field := range fieldsIn(e) {
						changed[field] = true
						if allowed := owners[field]; allowed != nil && f.Name.Name != "New" && !slices.Contains(allowed, receiverOf(f)) {
							t.Errorf("%s: %s changes %s, which belongs to %s", positions.Position(e.Pos()), f.Name.Name, field, allowed[0])
						}
					}
				}
				return true
			})
		}
	}
	for field := range owners {
		if !changed[field] {
			t.Errorf("no code changes %s, so the table of owners is outdated", field)
		}
	}
}
