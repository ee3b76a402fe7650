package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// form is how a launcher takes a parameter and passes it on. In arguments, $ stands for the launcher's value.
type form struct{ goType, arguments string }

var forms = map[string]form{
	"uint":         {"int", "hardware.Word($)"},
	"FLAG":         {"bool", "hardware.Flag($)"},
	"elem":         {"field.Elem", "hardware.Number(uint64($), field.WordBytes)"},
	"IN":           {"driver.Buffer", "hardware.Buffer($)"},
	"OUT":          {"driver.Buffer", "hardware.Buffer($)"},
	"WORDS_IN":     {"driver.Buffer", "hardware.Buffer($)"},
	"WORDS_OUT":    {"driver.Buffer", "hardware.Buffer($)"},
	"VIEW":         {"view", "hardware.Buffer($.buffer), hardware.Word($.row), hardware.Word($.column), hardware.Word($.down), hardware.Word($.across)"},
	"GIVEN":        {"*hardware.Constants", "hardware.Given($, field.ElemWords)"},
	"GIVEN_WORDS":  {"*hardware.Constants", "hardware.Given($, 1)"},
	"RESULT":       {"[]field.Elem", "hardware.Result(field.Words($), field.ElemWords)"},
	"RESULT_WORDS": {"[]uint32", "hardware.Result($, 1)"},
}

// shapeWords are the functions and constants that a shape may use, with their names in Go.
var shapeWords = map[string]string{
	"len": "len", "pieces": "hardware.Pieces", "GROUP": "gpusize.Group", "ROWS": "gpusize.Rows", "STRIP": "gpusize.Strip",
}

// shapeName also matches the dot before a view's height or width.
var shapeName = regexp.MustCompile(`\.?[A-Za-z]\w*`)

// launchers returns a type with a method for each kernel, and the types of their arguments.
func (m *module) launchers() string {
	var code strings.Builder
	fmt.Fprintf(&code, "\n// %sKernels launches the kernels of %[1]s.cl.\ntype %[1]sKernels struct{ hardware.Module }\n", m.name)
	for _, g := range m.groups {
		code.WriteString(structOf(g.name, g.parameters))
	}
	for _, k := range m.kernels {
		parameters := flattened(k.parameters)
		shape, further := k.shapeInGo(parameters)
		code.WriteString(structOf(k.name, slices.Concat(further, k.parameters)))
		fmt.Fprintf(&code, "\nfunc (k %sKernels) %s(a %[2]sArgs) {\nk.Launch(%[2]q, %s,\n", m.name, k.name, shape)
		for _, p := range parameters {
			code.WriteString(strings.ReplaceAll(forms[p.form].arguments, "$", "a."+p.name) + ",\n")
		}
		code.WriteString(")\n}\n")
	}
	return code.String()
}

// shapeInGo returns the shape as two expressions, and the names in it that are no parameters.
func (k kernel) shapeInGo(parameters []parameter) (shape string, further []parameter) {
	shape = shapeName.ReplaceAllStringFunc(k.shape, func(name string) string {
		if strings.HasPrefix(name, ".") {
			return name
		}
		if word, ok := shapeWords[name]; ok {
			return word
		}
		if !slices.ContainsFunc(slices.Concat(parameters, further), func(p parameter) bool { return p.name == name }) {
			further = append(further, parameter{form: "uint", name: name})
		}
		return "a." + name
	})
	return shape, further
}

func flattened(list []parameter) (all []parameter) {
	for _, p := range list {
		if p.members == nil {
			all = append(all, p)
		}
		all = append(all, flattened(p.members)...)
	}
	return all
}

// structOf declares the arguments of a kernel or of a group. A group is embedded.
func structOf(name string, parameters []parameter) string {
	var code strings.Builder
	fmt.Fprintf(&code, "\ntype %sArgs struct {\n", name)
	for _, p := range parameters {
		if p.members != nil {
			fmt.Fprintf(&code, "%sArgs\n", p.name)
		} else {
			fmt.Fprintf(&code, "%s %s\n", p.name, forms[p.form].goType)
		}
	}
	return code.String() + "}\n"
}
