package main

import (
	"slices"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
)

// acceptEquivalents returns the parser option that accepts the equivalents among args, and --out and --output for each
// other. It adds only the aliases that were typed, so that help and completion show one name for each command.
func acceptEquivalents(args []string) kong.Option {
	return kong.PostBuild(func(k *kong.Kong) error {
		for queue := []*kong.Node{k.Model.Node}; len(queue) > 0; queue = append(queue[1:], queue[0].Children...) {
			for _, word := range args {
				if command := equivalentCommand(queue[0], word); command != nil {
					command.Aliases = append(command.Aliases, word)
				}
			}
			for _, f := range queue[0].Flags {
				if other := map[string]string{"out": "output", "output": "out"}[f.Name]; other != "" {
					f.Aliases = append(f.Aliases, other)
				}
			}
		}
		return nil
	})
}

// equivalentCommand returns the subcommand for which a word stands, or nil if the word is itself a subcommand or stands for none.
func equivalentCommand(parent *kong.Node, word string) *kong.Node {
	named := func(name string) int {
		return slices.IndexFunc(parent.Children, func(c *kong.Node) bool { return c.Name == name })
	}
	if named(word) >= 0 {
		return nil
	}
	for _, name := range cli.Equivalents(word) {
		if i := named(name); i >= 0 {
			return parent.Children[i]
		}
	}
	return nil
}
