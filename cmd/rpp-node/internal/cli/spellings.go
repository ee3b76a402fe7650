package cli

import (
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// equivalents lists the words that name one thing in different commands. Each word of a row is accepted for the others.
var equivalents = [][]string{
	{"list", "ls"},
	{"show", "get", "inspect", "view"},
	{"delete", "remove", "rm"},
	{"jobs", "job"},
	{"circuits", "circuit"},
	{"tenants", "tenant"},
	{"tokens", "token"},
}

// Equivalents returns a word together with the words that are accepted for it.
func Equivalents(word string) []string {
	for _, row := range equivalents {
		if slices.Contains(row, word) {
			return row
		}
	}
	return []string{word}
}

// CommandName returns the words of a command without the program's name.
func CommandName(n *kong.Node) string {
	if n == nil || n.Parent == nil {
		return ""
	}
	return strings.TrimSpace(CommandName(n.Parent) + " " + n.Name)
}
