package help

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/output"
)

const overviewIntroduction = `Usage: rpp-node <command> [flags]

rpp-node makes Plonky3 proofs faster, on one machine or on a cluster.

Examples:
  rpp-node circuits sample mine   # write the files of a sample circuit
  rpp-node prove mine             # prove it on this machine, as mine.proof
  rpp-node verify mine            # verify that proof
`

const overviewEnd = `
Run 'rpp-node <command> -h' for a summary of a command, or --help for details.
Run 'rpp-node help --all' for all commands, global flags and exit codes.
`

// mainCommands are the commands that a new user needs, in the order of their first use.
var mainCommands = []struct {
	title string
	names []string
}{
	{"Get proofs:", []string{"circuits", "prove", "submit", "verify", "jobs"}},
	{"Run a cluster:", []string{"dev", "init", "start", "tokens", "worker", "join", "status", "console", "capacity"}},
}

// PrintOverview prints the help of the program, which fits one screen.
func PrintOverview(w io.Writer, root *kong.Node) error {
	var b strings.Builder
	b.WriteString(overviewIntroduction)
	for _, group := range mainCommands {
		fmt.Fprintf(&b, "\n%s\n", group.title)
		for _, name := range group.names {
			i := slices.IndexFunc(root.Children, func(c *kong.Node) bool { return c.Name == name })
			if i < 0 {
				return fmt.Errorf("the help lists the command %s, which does not exist", name)
			}
			fmt.Fprintf(&b, "  %-10s  %s\n", name, root.Children[i].Help)
		}
	}
	_, err := io.WriteString(w, b.String()+overviewEnd)
	return err
}

// connectionFlags are the flags with which every command that calls a cluster selects the cluster.
var connectionFlags = []string{"as", "api", "data", "timeout"}

// PrintCommand prints the help of the selected command. Its own flags come first, then the flags that select a
// cluster, and last one line with the names of the global flags.
func PrintCommand(options kong.HelpOptions, ctx *kong.Context) error {
	root := ctx.Model.Node
	var global []string
	for _, f := range visibleFlags(root) {
		global = append(global, "--"+f.Name)
	}
	all := root.Flags
	root.Flags = nil
	defer func() { root.Flags = all }()
	groupConnectionFlags(ctx.Selected())
	if err := kong.DefaultHelpPrinter(options, ctx); err != nil {
		return err
	}
	fmt.Fprintln(ctx.Stdout)
	return output.Line(ctx.Stdout, 0, "Global flags: %s (see 'help --all').", strings.Join(global, ", "))
}

// groupConnectionFlags gives the connection flags their own heading.
func groupConnectionFlags(command *kong.Node) {
	group := &kong.Group{Key: "connection", Title: "Flags that select the cluster:"}
	for _, f := range connectionFlagsOf(command) {
		f.Group = group
	}
}

// connectionFlagsOf returns the connection flags, if the command has them all. In other commands, a flag such as --data
// is one of the command's own flags.
func connectionFlagsOf(command *kong.Node) []*kong.Flag {
	found := slices.DeleteFunc(slices.Clone(command.Flags), func(f *kong.Flag) bool { return !slices.Contains(connectionFlags, f.Name) })
	if len(found) < len(connectionFlags) {
		return nil
	}
	return found
}
