package main

import (
	"fmt"
	"go/types"
)

// declarations returns the signature of each exported name of a package. A field or a method has the name
// "Type.Member", also if the type is an alias or embeds the member.
func declarations(p *types.Package) map[string]string {
	found := map[string]string{}
	for _, name := range p.Scope().Names() {
		o := p.Scope().Lookup(name)
		if !o.Exported() {
			continue
		}
		switch o := o.(type) {
		case *types.Const:
			found[name] = fmt.Sprintf("const %s = %s", typeText(o.Type()), o.Val().ExactString())
		case *types.Var:
			found[name] = "var " + typeText(o.Type())
		case *types.Func:
			found[name] = typeText(o.Type())
		case *types.TypeName:
			found[name] = "type " + definitionText(o.Type())
			addFields(found, name, o.Type())
			addMethods(found, name, o.Type())
		}
	}
	return found
}

// definitionText omits the fields of a struct, which may grow. An interface is whole, because programs may implement it.
func definitionText(t types.Type) string {
	_, isStruct := t.Underlying().(*types.Struct)
	switch {
	case !isStruct:
		return typeText(t.Underlying())
	case types.Comparable(t):
		return "comparable struct"
	default:
		return "struct"
	}
}

func addFields(found map[string]string, name string, t types.Type) {
	if pointer, ok := t.(*types.Pointer); ok {
		t = pointer.Elem()
	}
	s, ok := t.Underlying().(*types.Struct)
	if !ok {
		return
	}
	for f := range s.Fields() {
		if f.Embedded() {
			addFields(found, name, f.Type())
		}
	}
	for f := range s.Fields() { // They hide embedded fields of the same name.
		if f.Exported() {
			found[name+"."+f.Name()] = "field " + typeText(f.Type())
		}
	}
}

func addMethods(found map[string]string, name string, t types.Type) {
	ofValue := types.NewMethodSet(t)
	for m := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		if !m.Obj().Exported() {
			continue
		}
		receiver := "method "
		if ofValue.Lookup(nil, m.Obj().Name()) == nil {
			receiver = "pointer method "
		}
		found[name+"."+m.Obj().Name()] = receiver + typeText(m.Type())
	}
}

// typeText omits the names of parameters and results, on which no program depends.
func typeText(t types.Type) string {
	return types.TypeString(withoutNames(t), (*types.Package).Name)
}

func withoutNames(t types.Type) types.Type {
	s, ok := t.(*types.Signature)
	if !ok {
		return t
	}
	unnamed := func(t *types.Tuple) *types.Tuple {
		var vars []*types.Var
		for v := range t.Variables() {
			vars = append(vars, types.NewParam(v.Pos(), v.Pkg(), "", withoutNames(v.Type())))
		}
		return types.NewTuple(vars...)
	}
	return types.NewSignatureType(nil, nil, nil, unnamed(s.Params()), unnamed(s.Results()), s.Variadic())
}
