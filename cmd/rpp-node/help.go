package main

import (
	"errors"
	"slices"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/help"
)

// helpOptions are how help is laid out.
var helpOptions = kong.HelpOptions{Compact: true, ValueFormatter: kong.DefaultHelpValueFormatter}

// commandGroups are the headings of the list of commands, by the group tags of commands.
var commandGroups = kong.Groups{
	"run":         "Run nodes:",
	"use":         "Get proofs from a cluster:",
	"operate":     "Operate a cluster:",
	"investigate": "Investigate and audit:",
	"local":       "Prove and verify on this machine:",
	"develop":     "Develop circuits and measure the prover:",
	"about":       "Help and version:",
}

// printHelp prints the overview for the program. For a command, -h prints the short help, and --help the whole help.
func printHelp(options kong.HelpOptions, ctx *kong.Context) error {
	if ctx.Selected() == nil {
		return help.PrintOverview(ctx.Stdout, ctx.Model.Node)
	}
	if slices.Contains(ctx.Args, "-h") && !slices.Contains(ctx.Args, "--help") {
		return help.PrintShort(ctx.Stdout, ctx.Selected())
	}
	return help.PrintCommand(options, ctx)
}

// helpCmd is another name of --help.
type helpCmd struct {
	Command []string `arg:"" optional:"" help:"Command to describe. Default: list the main commands."`
	All     bool     `help:"List all commands, the global flags and the exit codes."`
}

func (c *helpCmd) Help() string {
	return "Examples:\n  rpp-node help --all\n  rpp-node help tokens create"
}

func (c *helpCmd) Run(e *cli.Env) error {
	if !c.All {
		return exit.Status(run(append(c.Command, "--help"), e))
	}
	if len(c.Command) > 0 {
		return exit.UsageError(errors.New("--all: this flag cannot be used with a command; omit one of them"))
	}
	parser, err := newParser(&commands{}, e, func(int) {}) // The first parser has only this command.
	if err != nil {
		return err
	}
	ctx, err := kong.Trace(parser, nil)
	if err != nil {
		return err
	}
	options := helpOptions
	options.NoExpandSubcommands, options.FlagsLast = true, true
	return kong.DefaultHelpPrinter(options, ctx)
}

// helpForGroup shows what there is when a command line ends before it has named a command:
// nothing was typed, or 'rpp-node cluster' alone.
func helpForGroup(e *cli.Env, err error) bool {
	var incomplete *kong.ParseError
	if !errors.As(err, &incomplete) || incomplete.Context.Error != nil {
		return false
	}
	ctx := incomplete.Context
	at := ctx.Selected()
	if at == nil {
		at = ctx.Model.Node
	}
	if len(at.Children) == 0 {
		return false
	}
	ctx.Stdout = e.Err
	return ctx.PrintUsage(false) == nil
}

// versionFlag is what many try first.
type versionFlag bool

// BeforeReset is called by the parser where it meets the flag.
func (versionFlag) BeforeReset(app *kong.Kong, e *cli.Env) error {
	err := (&versionCmd{}).Run(e)
	app.Exit(exit.OK)
	return err
}
