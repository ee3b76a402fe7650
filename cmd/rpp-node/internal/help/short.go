package help

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
)

// The short help of a command fits a screen of this size.
const ScreenColumns, ScreenRows = 80, 36

// The short help has at most this many examples and flags.
const shortExamplesMax, shortFlagsMax = 3, 8

// MainEntries lists the flags or subcommands that begin the short help of a command, by the command's name. The
// others follow in the order of their declaration. A user's own circuit comes before the built-in families.
var MainEntries = map[string][]string{
	"submit":                  {"circuit", "statement", "traces", "out", "detach", "idempotency-key", "deadline", "json"},
	"validator proofs verify": {"circuit", "statement"},
	"prove":                   {"circuit", "statement", "traces", "out", "threads", "memory-limit", "verbose", "json"},
	"verify":                  {"circuit", "statement", "security-floor", "verbose", "json"},
	"circuits":                {"sample", "inspect", "list", "show", "register", "registered", "remove"},
	"capacity plan":           {"circuit", "statement", "rate", "log-rows", "prices", "load", "html", "json"},
	"capacity simulate":       {"circuit", "statement", "rate", "log-rows", "fleet", "load", "html", "json"},
	"start":                   {"data", "join", "listen", "advertise", "name", "config", "devices"},
	"worker":                  {"join", "data", "devices", "threads", "memory", "listen", "name", "config"},
	"recover":                 {"backup", "root", "passphrase-file", "digest", "data", "listen", "name", "drill"},
}

// entry is an argument, a flag or a subcommand in the short help.
type entry struct{ name, label, text string }

// PrintShort prints the help of -h: the first examples, the arguments, and as many of the main flags as fit the screen.
func PrintShort(w io.Writer, command *kong.Node) error {
	flags := flagEntries(command)
	shown := min(len(flags), shortFlagsMax)
	text := shortHelp(command, flags[:shown], len(flags)-shown)
	for shown > 0 && strings.Count(text, "\n") > ScreenRows {
		shown--
		text = shortHelp(command, flags[:shown], len(flags)-shown)
	}
	_, err := io.WriteString(w, text)
	return err
}

func shortHelp(command *kong.Node, flags []entry, omitted int) string {
	var b strings.Builder
	writeWrapped(&b, "Usage: ", CommandLine(command)+strings.TrimPrefix(command.Summary(), command.Path()))
	b.WriteString("\n")
	writeWrapped(&b, "", command.Help)
	writeExamples(&b, command)
	var arguments, subcommands []entry
	for _, p := range command.Positional {
		arguments = append(arguments, entry{label: p.Summary(), text: p.Help})
	}
	for _, child := range visibleChildren(command) {
		subcommands = append(subcommands, entry{name: child.Name, label: child.Name, text: firstSentence(child.Help)})
	}
	writeEntries(&b, "Arguments:", arguments)
	writeEntries(&b, "Commands:", mainFirst(command, subcommands))
	writeEntries(&b, "Flags:", flags)
	rest := "the details"
	if omitted > 0 {
		rest += " and " + output.Count(omitted, "more flag")
	}
	b.WriteString("\n")
	writeWrapped(&b, "", fmt.Sprintf("Run '%s --help' for %s.", CommandLine(command), rest))
	return b.String()
}

// flagEntries lists a command's flags by importance: required, main, ordinary, --json, and those that select a cluster.
func flagEntries(command *kong.Node) []entry {
	var required, ordinary, common []entry
	callsCluster := len(connectionFlagsOf(command)) > 0
	for _, f := range visibleFlags(command) {
		e := entry{name: f.Name, label: f.String(), text: firstSentence(f.Help)}
		switch {
		case f.Required:
			e.text += " Required."
			required = append(required, e)
		case f.Name == "json":
			common = slices.Insert(common, 0, e)
		case callsCluster && slices.Contains(connectionFlags, f.Name):
			common = append(common, e)
		default:
			ordinary = append(ordinary, e)
		}
	}
	return append(required, mainFirst(command, append(ordinary, common...))...)
}

// mainFirst sorts entries by MainEntries.
func mainFirst(command *kong.Node, entries []entry) []entry {
	main := MainEntries[cli.CommandName(command)]
	rank := func(e entry) int {
		if i := slices.Index(main, e.name); i >= 0 {
			return i
		}
		return len(main)
	}
	slices.SortStableFunc(entries, func(a, b entry) int { return cmp.Compare(rank(a), rank(b)) })
	return entries
}

func firstSentence(text string) string {
	if first, _, found := strings.Cut(text, ". "); found {
		return first + "."
	}
	return text
}

// writeExamples writes the first examples of a command's help. It omits a last example that only prepares the next one.
func writeExamples(b *strings.Builder, command *kong.Node) {
	_, after, _ := strings.Cut("\n"+command.Detail, "\nExample")
	var examples []string
	for line := range strings.Lines(after) {
		if strings.HasPrefix(line, "  ") && len(examples) < shortExamplesMax {
			example, _, _ := strings.Cut(line, " #")
			examples = append(examples, strings.TrimSpace(example))
		}
	}
	for len(examples) > 1 && !strings.Contains(examples[len(examples)-1], CommandLine(command)) {
		examples = examples[:len(examples)-1]
	}
	if len(examples) > 0 {
		b.WriteString("\nExamples:\n")
	}
	const indent, continuation = "    ", " \\"
	for _, example := range examples {
		lines := output.Wrap(example, ScreenColumns-len(indent)-len(continuation))
		fmt.Fprintf(b, "  %s\n", strings.Join(lines, continuation+"\n"+indent))
	}
}

// writeEntries writes a section with two columns, unless it is empty.
func writeEntries(b *strings.Builder, title string, entries []entry) {
	if len(entries) == 0 {
		return
	}
	fmt.Fprintf(b, "\n%s\n", title)
	width := 0
	for _, e := range entries {
		width = max(width, len(e.label))
	}
	for _, e := range entries {
		writeWrapped(b, fmt.Sprintf("  %-*s  ", width, e.label), e.text)
	}
}

// writeWrapped writes a text after a prefix, and indents its further lines as far as the prefix reaches.
func writeWrapped(b *strings.Builder, prefix, text string) {
	lines := output.Wrap(text, ScreenColumns-len(prefix))
	fmt.Fprintf(b, "%s%s\n", prefix, strings.Join(lines, "\n"+strings.Repeat(" ", len(prefix))))
}
