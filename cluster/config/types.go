package config

import (
	"regexp"
	"strings"
	"sync"
)

// The decoder reports a value of the wrong type only as text, with the names of Go types.
var (
	wrongValue = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^cannot decode TOML (.+?) into (?:struct field \S+ of type )?(.+)$`)
	})
	wrongTable = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^cannot store an? (table|array table) in a (.+)$`)
	})
	wrongRange = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^(?:negative )?integer value (\S+) cannot be stored in (\S+)$`)
	})
)

var foundTypes = map[string]string{
	"string": "text in quotation marks", "integer": "a whole number", "float": "a number with a decimal point or an exponent",
	"boolean": "true or false", "array": "a list", "table": "a table", "inline table": "a table", "array table": "a table in double brackets",
}

// explainType rewrites the decoder's message about a type in plain words. It returns any other message unchanged.
func explainType(message string) string {
	if m := wrongRange().FindStringSubmatch(message); m != nil {
		return m[1] + " is out of range: want " + wantedType(m[2])
	}
	m := wrongValue().FindStringSubmatch(message)
	if m == nil {
		m = wrongTable().FindStringSubmatch(message)
	}
	if m == nil {
		return message
	}
	found, known := foundTypes[m[1]]
	if !known {
		found = "a date or a time"
	}
	return "found " + found + ", want " + wantedType(m[2])
}

// wantedType describes the TOML values that a Go type takes.
func wantedType(goType string) string {
	switch name := strings.TrimPrefix(goType, "*"); {
	case name == "string":
		return "text in quotation marks"
	case name == "bool":
		return "true or false"
	case strings.HasPrefix(name, "float"):
		return "a number, such as 0.5"
	case strings.HasPrefix(name, "uint"):
		return "a whole number that is 0 or more"
	case strings.HasPrefix(name, "int"):
		return "a whole number"
	case name == "[]string":
		return `a list of texts, such as ["a", "b"]`
	case name == "slice" || strings.HasPrefix(name, "[]"):
		return "a list"
	}
	return "a table of keys"
}
