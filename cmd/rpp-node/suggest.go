package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/help"
)

// explainArguments improves the parser's errors about values. It adds the help of missing arguments, and does not offer
// the empty text that stands for an omitted flag.
func explainArguments(err error) error {
	parse, ok := errors.AsType[*kong.ParseError](err)
	if !ok {
		return err
	}
	text := err.Error()
	if allowed, got, found := strings.Cut(text, `,"" but got `); found {
		return errors.New(allowed + " but got " + got)
	}
	at := parse.Context.Selected()
	if at == nil || !strings.HasPrefix(text, `expected "<`) {
		return err
	}
	var helps []string
	for _, argument := range at.Positional {
		if argument.Required && !argument.Set {
			helps = append(helps, argument.Help)
		}
	}
	return fmt.Errorf("%w: %s", err, strings.Join(helps, " "))
}

// suggest replaces the parser's suggestions after an unknown command or flag. The parser offers every name within two
// edits, which is any short name, and it offers nothing in a group with a default command.
func suggest(err error) error {
	parse, ok := errors.AsType[*kong.ParseError](err)
	if !ok {
		return err
	}
	problem, _, _ := strings.Cut(err.Error(), ", did you mean ")
	if flag, ok := strings.CutPrefix(problem, "unknown flag "); ok {
		return help.UnknownFlag(parse.Context, flag)
	}
	word, ok := strings.CutPrefix(problem, "unexpected argument ")
	group := expectsCommand(parse.Context)
	if !ok || group == nil {
		return err
	}
	if suggestion := suggestCommand(group, strings.Trim(word, `"`)); suggestion != "" {
		return errors.New(problem + suggestion)
	}
	return fmt.Errorf("%s; '%s --help' lists the commands", problem, help.CommandLine(group))
}

// expectsCommand returns the group whose subcommand the command line has yet to name, or nil if the command is complete.
func expectsCommand(ctx *kong.Context) *kong.Node {
	at := ctx.Selected()
	if at == nil {
		return ctx.Model.Node
	}
	if len(at.Children) > 0 {
		return at
	}
	isTyped := slices.ContainsFunc(ctx.Args, func(word string) bool { return word == at.Name || slices.Contains(at.Aliases, word) })
	if at.Parent.DefaultCmd == at && !isTyped {
		return at.Parent
	}
	return nil
}

// suggestCommand is help.SuggestCommand for a group of a parser that may lack the other commands.
func suggestCommand(group *kong.Node, word string) string {
	all, err := newParser(&commands{}, &cli.Env{}, func(int) {})
	if err != nil {
		return ""
	}
	return help.SuggestCommand(all.Model.Node, group, word)
}
