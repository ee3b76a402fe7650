package typecheck

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"

	"golang.org/x/tools/go/packages"
)

// LoadMode loads the fields that [Package] needs.
const LoadMode = packages.NeedName | packages.NeedFiles | packages.NeedImports | packages.NeedDeps

// Package parses and checks a package whose imports have been checked, and returns its first error.
func Package(files *token.FileSet, p *packages.Package, withBodies bool) (err error) {
	if len(p.Errors) > 0 {
		return p.Errors[0]
	}
	if p.PkgPath == "unsafe" {
		p.Types = types.Unsafe
		return nil
	}
	for _, name := range p.GoFiles {
		f, err := parser.ParseFile(files, name, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		p.Syntax = append(p.Syntax, f)
	}
	if withBodies {
		p.TypesInfo = &types.Info{Types: map[ast.Expr]types.TypeAndValue{}}
	}
	config := types.Config{Importer: Imports(p.Imports), IgnoreFuncBodies: !withBodies}
	p.Types, err = config.Check(p.PkgPath, files, p.Syntax, p.TypesInfo)
	return err
}

// Imports is a types.Importer for the checked imports of one package.
type Imports map[string]*packages.Package

// Import returns the types of a checked package.
func (m Imports) Import(path string) (*types.Package, error) { return m[path].Types, nil }
