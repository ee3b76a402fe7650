package main

import (
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/help"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// expandJobShorthand returns the arguments that 'jobs JOB' or 'status JOB' stands for, if the parser has failed on such
// a command line. Otherwise it returns nil. The parser cannot give a command both subcommands and an argument.
func expandJobShorthand(err error) []string {
	parse, ok := errors.AsType[*kong.ParseError](err)
	if !ok {
		return nil
	}
	group := expectsCommand(parse.Context)
	at := parse.Context.Selected()
	if group != nil {
		at = group
	}
	if at == nil || !slices.Contains([]string{"rpp-node jobs", "rpp-node status"}, help.CommandLine(at)) {
		return nil
	}
	args := slices.Clone(parse.Context.Args)
	i := slices.IndexFunc(args, func(word string) bool { return word == at.Name || slices.Contains(at.Aliases, word) })
	args = slices.Delete(args, i, i+1)
	subcommand := "show"
	if i := slices.IndexFunc(args, func(word string) bool { return word == "--watch" || word == "-w" }); i >= 0 {
		subcommand, args = "watch", slices.Delete(args, i, i+1)
	}
	longer := slices.Concat([]string{"jobs", subcommand}, args)
	job := jobArgument(longer)
	if job == "" {
		return nil
	}
	// A key such as "batch" resembles a subcommand, so only the cluster can tell it from a typo.
	mayBeTypo := group != nil && suggestCommand(group, job) != ""
	if mayBeTypo && !isKnownJob(parse.Context, job) {
		return nil
	}
	return longer
}

// jobArgument returns the argument of a subcommand of 'jobs', or an empty string unless there is exactly one. A wrong
// flag after the argument is left for the subcommand to report.
func jobArgument(args []string) string {
	parser, err := newLineParser(&commands{}, args, &cli.Env{}, func(int) {})
	if err != nil {
		return ""
	}
	ctx, err := kong.Trace(parser, args)
	if err != nil || ctx.Error != nil && strings.HasPrefix(ctx.Error.Error(), "unexpected argument ") {
		return ""
	}
	for _, step := range ctx.Path {
		if step.Positional != nil {
			return ctx.Value(step).String()
		}
	}
	return ""
}

// isKnownJob asks the cluster that a command line selects. It waits only briefly, because the job is probably a typo.
func isKnownJob(ctx *kong.Context, job string) bool {
	probe := []string{"jobs", "show", "--timeout", remote.Stretched(remote.ShortTimeout).String()}
	for i, word := range ctx.Args {
		name, _, hasValue := strings.Cut(word, "=")
		switch {
		case !slices.Contains([]string{"--as", "--api", "--data", "--tenant"}, name):
		case hasValue:
			probe = append(probe, word)
		case i+1 < len(ctx.Args):
			probe = append(probe, word, ctx.Args[i+1])
		}
	}
	return run(append(probe, "--", job), &cli.Env{Out: io.Discard, Err: io.Discard}) == exit.OK
}
