package help

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/buildinfo"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
)

// ManCmd prints manual pages, made from what the parser knows.
type ManCmd struct {
	Command  []string `arg:"" optional:"" help:"Command whose manual page is printed. Default: the page of rpp-node itself."`
	All      string   `help:"Write the pages of all commands into this directory instead. The directory is created if necessary." placeholder:"DIR" type:"path"`
	Markdown string   `help:"Write the reference of all commands to this Markdown file instead." placeholder:"FILE" type:"output" replaces:"reference"`
	overwrite.Flag
}

func (c *ManCmd) Help() string {
	return "Examples:\n" +
		"  rpp-node man status | man -l -\n" +
		"  rpp-node man --all /usr/local/share/man/man1"
}

func (c *ManCmd) Run(e *cli.Env, app *kong.Kong) error {
	at := app.Model.Node
	if c.Markdown != "" {
		if len(c.Command) > 0 || c.All != "" {
			return exit.UsageError(fmt.Errorf("--markdown describes every command, so it cannot be combined with a command or with --all"))
		}
		return fileio.Write(c.Markdown, reference(at))
	}
	if c.All != "" {
		if len(c.Command) > 0 {
			return exit.UsageError(fmt.Errorf("--all writes the page of every command, so it cannot be combined with a command"))
		}
		if err := os.MkdirAll(c.All, 0o755); err != nil {
			return err
		}
		return c.writePages(at)
	}
	for _, word := range c.Command {
		child := childNamed(at, word)
		if child == at {
			advice := cmp.Or(SuggestCommand(app.Model.Node, at, word), "; 'rpp-node help' lists the commands")
			return exit.UsageError(fmt.Errorf("there is no command %q%s", strings.Join(c.Command, " "), advice))
		}
		at = child
	}
	_, err := e.Out.Write(manPage(at))
	return err
}

// writePages writes the pages of a command and of all below it.
func (c *ManCmd) writePages(at *kong.Node) error {
	if at.Hidden {
		return nil
	}
	page := overwrite.File{Role: "--all", Path: filepath.Join(c.All, pageName(at)+".1"), Kind: fileio.Kinds["manual-page"]}
	if err := c.CheckExisting(page); err != nil {
		return exit.UsageError(err)
	}
	if err := fileio.Write(page.Path, manPage(at)); err != nil {
		return err
	}
	for _, child := range at.Children {
		if err := c.writePages(child); err != nil {
			return err
		}
	}
	return nil
}

// CommandLine is how a command is called, without flags and arguments.
func CommandLine(at *kong.Node) string {
	if at.Parent == nil {
		return at.Name
	}
	return CommandLine(at.Parent) + " " + at.Name
}

func pageName(at *kong.Node) string { return strings.ReplaceAll(CommandLine(at), " ", "-") }

// roff escapes text for troff: a hyphen that is typed stays one, and no line is a request.
func roff(text string) string {
	text = strings.NewReplacer(`\`, `\e`, "-", `\-`).Replace(text)
	if strings.HasPrefix(text, ".") || strings.HasPrefix(text, "'") {
		text = `\&` + text
	}
	return text
}

// manPage writes the page of a command.
func manPage(at *kong.Node) []byte {
	var b bytes.Buffer
	about, _, _ := strings.Cut(at.Help, "\n\n")
	fmt.Fprintf(&b, ".TH %s 1 \"\" \"rpp\\-node %s\" \"rpp\\-node\"\n", strings.ToUpper(roff(pageName(at))), buildinfo.Version)
	fmt.Fprintf(&b, ".SH NAME\n%s \\- %s\n", roff(pageName(at)), roff(strings.TrimSuffix(about, ".")))
	fmt.Fprintf(&b, ".SH SYNOPSIS\n.nh\n.B %s\n%s\n.hy\n", roff(CommandLine(at)), roff(strings.TrimSpace(strings.TrimPrefix(at.Summary(), at.Path()))))
	b.WriteString(".SH DESCRIPTION\n")
	manText(&b, at.Help)
	manText(&b, at.Detail)
	if len(at.Positional) > 0 {
		b.WriteString(".SH ARGUMENTS\n")
		for _, p := range at.Positional {
			fmt.Fprintf(&b, ".TP\n.I %s\n%s\n", roff(p.Summary()), roff(p.Help))
		}
	}
	manFlags(&b, at)
	manCommands(&b, at)
	b.WriteString(".SH EXIT STATUS\n0 success, 1 a proof or check was rejected, 2 usage or configuration error, 3 start\\-up" +
		" error, 4 runtime error.\n")
	if at.Parent != nil {
		fmt.Fprintf(&b, ".SH SEE ALSO\n.BR %s (1)\n", roff(pageName(at.Parent)))
	}
	return b.Bytes()
}

// manText writes paragraphs. Indented lines, which are commands, stay lines.
func manText(w io.Writer, text string) {
	if text == "" {
		return
	}
	fmt.Fprintln(w, ".PP")
	verbatim := false
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(line, "\n")
		indent := strings.HasPrefix(line, "  ")
		switch {
		case indent && !verbatim:
			fmt.Fprintln(w, ".PP\n.RS 4\n.nf")
		case !indent && verbatim:
			fmt.Fprintln(w, ".fi\n.RE")
		}
		verbatim = indent
		switch {
		case line == "Example:" || line == "Examples:":
			fmt.Fprintln(w, ".SH EXAMPLES")
		case line == "":
			fmt.Fprintln(w, ".PP")
		default:
			fmt.Fprintln(w, roff(strings.TrimSpace(line)))
		}
	}
	if verbatim {
		fmt.Fprintln(w, ".fi\n.RE")
	}
}

func manFlags(w io.Writer, at *kong.Node) {
	fmt.Fprintln(w, ".SH OPTIONS")
	for _, group := range at.AllFlags(true) {
		for _, f := range group {
			name := "--" + f.Name
			if f.Short != 0 {
				name = fmt.Sprintf("-%c, %s", f.Short, name)
			}
			if !f.IsBool() {
				name += "=" + f.FormatPlaceHolder()
			}
			fmt.Fprintf(w, ".TP\n.B %s\n%s\n", roff(name), roff(kong.DefaultHelpValueFormatter(f.Value)))
		}
	}
}

// manCommands lists what is directly below a command.
func manCommands(w io.Writer, at *kong.Node) {
	if len(at.Children) == 0 {
		return
	}
	fmt.Fprintln(w, ".SH COMMANDS")
	for _, child := range at.Children {
		if !child.Hidden {
			fmt.Fprintf(w, ".TP\n.BR %s (1)\n%s\n", roff(pageName(child)), roff(child.Help))
		}
	}
}
