package cli

import (
	"strings"

	"github.com/alecthomas/kong"
)

// longFormTag marks a short command. Its value is the long command that has the same code.
const longFormTag = "long"

// LongForm returns the words of a command without the program's name. For a short command, such as 'jobs show',
// it returns the words of the long command, such as 'validator proofs get'.
func LongForm(n *kong.Node) string {
	if n == nil || n.Parent == nil {
		return ""
	}
	if long := n.Tag.Get(longFormTag); long != "" {
		return long
	}
	return strings.TrimSpace(LongForm(n.Parent) + " " + n.Name)
}

// IsLongForm reports whether a command is not the short form of another command.
func IsLongForm(n *kong.Node) bool {
	return n.Parent == nil || n.Tag.Get(longFormTag) == "" && IsLongForm(n.Parent)
}

// ShortExamples is the parser option that makes the help of each short command show that command in its examples.
func ShortExamples() kong.Option {
	return kong.PostBuild(func(k *kong.Kong) error {
		shortenExamples(k.Model.Node, k.Model.Name)
		return nil
	})
}

func shortenExamples(n *kong.Node, typed string) {
	if long := "rpp-node " + LongForm(n); n.Parent != nil && long != typed {
		n.Detail = strings.ReplaceAll(n.Detail, long, typed)
	}
	for _, child := range n.Children {
		shortenExamples(child, typed+" "+child.Name)
	}
}
