package main

import (
	"go/ast"
	"go/token"
	"slices"
)

// checkProofFormats requires that code reads the properties of a proof format instead of comparing the format. Code may
// select a format by its constant.
func (t *tree) checkProofFormats() (found []violation) {
	for _, s := range t.source {
		if s.test || s.dir == formatTable {
			continue
		}
		ast.PreorderStack(s.syntax, nil, func(n ast.Node, stack []ast.Node) bool {
			if comparesFormat(n, stack) {
				found = append(found, violation{s.path, s.fset.Position(n.Pos()).Line, "proof formats",
					"this code tells proof formats apart: read a property from " + formatTable + " instead"})
			}
			return true
		})
	}
	return found
}

// comparesFormat reports whether a node combines a format with a number, or is a format's constant in an operation,
// in a case of a switch, or in the key of a map.
func comparesFormat(n ast.Node, stack []ast.Node) bool {
	if e, ok := n.(*ast.BinaryExpr); ok {
		number, ok := e.Y.(*ast.BasicLit)
		return ok && number.Kind == token.INT && selects(e.X, "Format")
	}
	if name, ok := n.(*ast.Ident); !ok || !formatConstant.MatchString(name.Name) {
		return false
	}
	for _, parent := range slices.Backward(stack) {
		switch parent := parent.(type) {
		case *ast.BinaryExpr, *ast.CaseClause:
			return true
		case *ast.KeyValueExpr:
			return n.Pos() < parent.Colon
		case ast.Stmt:
			return false
		}
	}
	return false
}

func selects(n ast.Node, name string) bool {
	selector, ok := n.(*ast.SelectorExpr)
	return ok && selector.Sel.Name == name
}
