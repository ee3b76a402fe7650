package main

import (
	"fmt"
	"regexp"
	"strings"
)

// module is the declarations of one file.
type module struct {
	name    string
	kernels []kernel
	groups  []kernel // macros that list parameters; they have no shape
}

// kernel is the declaration of a kernel, without its first parameter.
type kernel struct {
	name       string
	shape      string // the items and the columns
	parameters []parameter
}

// parameter has a key of forms, or else is a group of parameters.
type parameter struct {
	form, name string
	members    []parameter
}

var (
	declaration = regexp.MustCompile(`(?m)^SHAPE\((.*)\)\nKERNEL (\w+)\(uint items, (.*)\) {$`)
	simple      = regexp.MustCompile(`^(\w+)[ (](\w+)\)?$`)
)

func parse(name, text string) *module {
	m := &module{name: name}
	text = strings.ReplaceAll(text, "\\\n", "")
	for _, d := range declaration.FindAllStringSubmatch(text, -1) {
		m.kernels = append(m.kernels, kernel{name: d[2], shape: d[1], parameters: m.parseList(text, d[3])})
	}
	if len(m.kernels) != strings.Count(text, "\nKERNEL ") {
		check(fmt.Errorf("%s.cl: each kernel needs a SHAPE, and a declaration of one line that begins with its items", name))
	}
	return m
}

func (m *module) parseList(text, list string) (parameters []parameter) {
	for item := range strings.SplitSeq(list, ",") {
		item = strings.TrimSpace(item)
		if p := simple.FindStringSubmatch(item); p != nil && forms[p[1]].goType != "" {
			parameters = append(parameters, parameter{form: p[1], name: p[2]})
		} else {
			parameters = append(parameters, m.parseGroup(text, item))
		}
	}
	return parameters
}

// parseGroup returns the parameters that a macro lists.
func (m *module) parseGroup(text, macro string) parameter {
	name := strings.ToLower(macro)
	for _, g := range m.groups {
		if g.name == name {
			return parameter{name: name, members: g.parameters}
		}
	}
	definition := regexp.MustCompile(`(?m)^#define ` + regexp.QuoteMeta(macro) + ` (.*)$`).FindStringSubmatch(text)
	if definition == nil {
		check(fmt.Errorf("%s.cl: the parameter %q has no form that dialect.h describes", m.name, macro))
	}
	members := m.parseList(text, definition[1])
	m.groups = append(m.groups, kernel{name: name, parameters: members})
	return parameter{name: name, members: members}
}
