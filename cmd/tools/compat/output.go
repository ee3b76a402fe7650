package main

import (
	"cmp"
	"go/ast"
	"go/types"
	"reflect"
	"strings"

	"golang.org/x/tools/go/packages"
)

// printsJSON reports whether a call goes to the function through which every command prints JSON.
func printsJSON(call *ast.CallExpr) bool {
	return len(call.Args) == 2 && types.ExprString(call.Fun) == "output.WriteJSON"
}

// output lists the fields of the JSON that a program's commands print, by the type of the
// command. Messages of the protocol are printed as such, and compared elsewhere.
func output(p *packages.Package) map[string]bool {
	fields := map[string]bool{}
	for _, file := range p.Syntax {
		for _, d := range file.Decls {
			f, ok := d.(*ast.FuncDecl)
			if !ok || f.Body == nil {
				continue
			}
			ast.Inspect(f.Body, func(n ast.Node) bool {
				if call, ok := n.(*ast.CallExpr); ok && printsJSON(call) {
					walk(fields, owner(p.Name, f), p.TypesInfo.TypeOf(call.Args[1]), nil)
				}
				return true
			})
		}
	}
	return fields
}

// owner names the command that a function belongs to. The name stays the same when the command
// moves to another package: demo.Cmd, democmd.Cmd, DemoCmd and demoCmd are one command.
func owner(pkg string, f *ast.FuncDecl) string {
	name := f.Name.Name
	if f.Recv != nil {
		name = strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*")
	}
	if name == "Cmd" {
		name = strings.TrimSuffix(pkg, "cmd") + name
	}
	name = strings.ToLower(name[:1]) + name[1:]
	return cmp.Or(releasedOwners[name], name)
}

// releasedOwners maps the type of a command to the name that the type has in the releases.
var releasedOwners = map[string]string{"allCircuitsCmd": "circuitsListCmd"}

// walk adds the fields of a type, as encoding/json writes them.
func walk(fields map[string]bool, path string, t types.Type, above []types.Type) {
	for _, a := range above {
		if types.Identical(a, t) {
			return
		}
	}
	above = append(above, t)
	switch u := t.Underlying().(type) {
	case *types.Pointer:
		walk(fields, path, u.Elem(), above)
	case *types.Slice:
		walk(fields, path+"[]", u.Elem(), above)
	case *types.Array:
		walk(fields, path+"[]", u.Elem(), above)
	case *types.Map:
		walk(fields, path+".*", u.Elem(), above)
	case *types.Basic:
		kind := "number"
		switch {
		case u.Info()&types.IsString != 0:
			kind = "text"
		case u.Info()&types.IsBoolean != 0:
			kind = "flag"
		}
		fields[path+" "+kind] = true
	case *types.Struct:
		if named, ok := t.(*types.Named); ok && named.Obj().Pkg() != nil && named.Obj().Pkg().Path() == "time" {
			fields[path+" time"] = true
			return
		}
		for i := range u.NumFields() {
			f := u.Field(i)
			name, _, _ := strings.Cut(reflect.StructTag(u.Tag(i)).Get("json"), ",")
			switch {
			case !f.Exported() || name == "-":
			case f.Embedded() && name == "":
				walk(fields, path, f.Type(), above)
			case name == "":
				walk(fields, path+"."+f.Name(), f.Type(), above)
			default:
				walk(fields, path+"."+name, f.Type(), above)
			}
		}
	}
}

// gone are the fields that a release printed and this tree does not.
func gone(old, today map[string]bool) (found []string) {
	for f := range old {
		if !today[f] {
			found = append(found, "output: "+f+" is gone")
		}
	}
	return found
}
