package main

import (
	"errors"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
)

// helpOptions are how help is laid out.
var helpOptions = kong.HelpOptions{Compact: true}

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

// printHelp lists only the top-level commands in the help of the program, so that the list is short.
// The help of a command lists all of its subcommands.
func printHelp(options kong.HelpOptions, ctx *kong.Context) error {
	options.NoExpandSubcommands = ctx.Selected() == nil
	return kong.DefaultHelpPrinter(options, ctx)
}

// helpCmd is another name of --help.
type helpCmd struct {
	Command []string `arg:"" optional:"" help:"Command to describe. Default: list all commands."`
}

func (c *helpCmd) Help() string {
	return "Examples:\n  rpp-node help\n  rpp-node help cluster token create"
}

func (c *helpCmd) Run(e *cli.Env) error {
	return exit.Status(run(append(c.Command, "--help"), e))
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
