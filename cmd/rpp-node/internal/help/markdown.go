package help

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/alecthomas/kong"
)

const referenceIntroduction = `# Command reference

<!-- Generated from the program's help by 'make generate'. Do not edit. -->

With the flag --help, each command prints its section and examples. With -h, it prints a summary. A command without a usage line needs no argument or flag.
Every command accepts "ls" for "list", "view" for "show", and "rm" for "delete" or "remove".
[Errors](errors.md) explains the exit codes and the error codes.
An output file must differ from the other outputs and from the inputs. An unsealed aggregate may replace the aggregate that it extends.
Without --overwrite, a command replaces only [an earlier result of the same kind](reference/written-files.md).
`

// sharedFlagCommands is how many commands must have a flag for it to be listed under "Shared flags".
const sharedFlagCommands = 10

const sharedFlagsLink = "[Shared flags](#shared-flags)"

// linkedGroupFlags is how many flags a command must have in common with an earlier command to link
// to it. A single flag is quicker to read in place.
const linkedGroupFlags = 2

// reference returns one Markdown page that describes every visible command.
func reference(root *kong.Node) []byte {
	var b bytes.Buffer
	b.WriteString(referenceIntroduction)
	writeIndex(&b, root)
	b.WriteString("\n## Global flags\n\nEvery command accepts these flags.\n\n")
	for _, f := range visibleFlags(root) {
		b.WriteString(flagItem(f))
	}
	commands := visibleCommands(root)
	shared := sharedFlags(commands)
	b.WriteString("\n## Shared flags\n\nMany commands accept these flags. The section of each command names the shared flags that it accepts.\n\n")
	described := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(shared)) {
		b.WriteString(shared[name])
		described[shared[name]] = sharedFlagsLink
	}
	for _, c := range commands {
		writeCommand(&b, c, described, len(shared))
	}
	return b.Bytes()
}

// visibleCommands lists the commands below a command, each before its own subcommands.
func visibleCommands(at *kong.Node) (list []*kong.Node) {
	for _, c := range visibleChildren(at) {
		list = append(append(list, c), visibleCommands(c)...)
	}
	return list
}

func visibleChildren(at *kong.Node) []*kong.Node {
	return slices.DeleteFunc(slices.Clone(at.Children), func(c *kong.Node) bool { return c.Hidden })
}

func visibleFlags(at *kong.Node) []*kong.Flag {
	return slices.DeleteFunc(slices.Clone(at.Flags), func(f *kong.Flag) bool { return f.Hidden })
}

// sharedFlags returns the list items of the flags that many commands have in the same form, by name.
func sharedFlags(commands []*kong.Node) map[string]string {
	shared, count := map[string]string{}, map[string]int{}
	for _, c := range commands {
		for _, f := range visibleFlags(c) {
			item := flagItem(f)
			if count[item]++; count[item] >= max(sharedFlagCommands, count[shared[f.Name]]) {
				shared[f.Name] = item
			}
		}
	}
	return shared
}

// writeIndex lists the top-level commands under the headings of their groups.
func writeIndex(w io.Writer, root *kong.Node) {
	title := ""
	for _, c := range visibleChildren(root) {
		if c.Group != nil && c.Group.Title != title {
			title = c.Group.Title
			fmt.Fprintf(w, "\n**%s**\n\n", title)
		}
		fmt.Fprintf(w, "- %s: %s\n", commandLink(c), markdown(c.Help))
	}
}

// commandLink is a link to the section of a command.
func commandLink(c *kong.Node) string {
	return fmt.Sprintf("[`%s`](#%s)", c.Name, pageName(c))
}

func writeCommand(w io.Writer, c *kong.Node, described map[string]string, sharedCount int) {
	fmt.Fprintf(w, "\n%s %s\n\n", strings.Repeat("#", len(strings.Fields(CommandLine(c)))), CommandLine(c))
	fmt.Fprintln(w, markdown(c.Help))
	if len(c.Aliases) > 0 {
		fmt.Fprintf(w, "\nAlias: `%s`.\n", strings.Join(c.Aliases, "`, `"))
	}
	if c.Parent.DefaultCmd == c {
		fmt.Fprintf(w, "\n`%s` without a subcommand runs this command.\n", CommandLine(c.Parent))
	}
	var children, items []string
	for _, child := range visibleChildren(c) {
		children = append(children, commandLink(child))
	}
	arguments := strings.TrimSpace(strings.TrimPrefix(c.Summary(), c.Path()))
	if len(children) > 0 {
		fmt.Fprintf(w, "\nSubcommands: %s.\n", strings.Join(children, ", "))
	} else if arguments != "" && arguments != "[flags]" {
		fmt.Fprintf(w, "\nUsage: `%s %s`\n", CommandLine(c), arguments)
	}
	for _, p := range c.Positional {
		items = append(items, valueItem(p.Summary(), p))
	}
	items = append(items, flagItems(c, described, sharedCount)...)
	if len(items) > 0 {
		fmt.Fprintf(w, "\n%s", strings.Join(items, ""))
	}
	writeDetail(w, c.Detail)
}

// flagItems describes the flags of a command, but links to shared flags and to groups of flags that
// an earlier command has. described maps a flag's list item to its link, and gains the new flags.
func flagItems(c *kong.Node, described map[string]string, sharedCount int) (items []string) {
	count, names := map[string]int{}, map[string][]string{}
	for _, f := range visibleFlags(c) {
		count[described[flagItem(f)]]++
	}
	for _, f := range visibleFlags(c) {
		item := flagItem(f)
		link, ok := described[item]
		if !ok {
			described[item] = fmt.Sprintf("As for [`%s`](#%s)", CommandLine(c), pageName(c))
		} else if link == sharedFlagsLink || count[link] >= linkedGroupFlags {
			names[link] = append(names[link], "`--"+f.Name+"`")
			continue
		}
		items = append(items, item)
	}
	for _, link := range slices.Sorted(maps.Keys(names)) {
		list := strings.Join(names[link], ", ")
		if link == sharedFlagsLink && len(names[link]) == sharedCount {
			list = "all"
		}
		items = append(items, fmt.Sprintf("- %s: %s.\n", link, list))
	}
	return items
}

func flagItem(f *kong.Flag) string {
	name := "--" + f.Name
	if f.Short != 0 {
		name = fmt.Sprintf("-%c, %s", f.Short, name)
	}
	switch {
	case f.IsBool():
	case f.PlaceHolder != "":
		name += "=" + f.FormatPlaceHolder()
	default: // The parser would show the default here.
		name += "=" + strings.ToUpper(f.Name)
	}
	return valueItem(name, f.Value)
}

// valueItem is the list item of a flag or an argument.
func valueItem(name string, v *kong.Value) string {
	item := fmt.Sprintf("- `%s`: %s", name, markdown(v.Help))
	if v.Required && v.Flag != nil && !strings.Contains(v.Help, "Required.") {
		item += " Required."
	}
	if values := slices.DeleteFunc(v.EnumSlice(), func(s string) bool { return s == "" }); len(values) > 0 {
		item += " Values: `" + strings.Join(values, "`, `") + "`."
	}
	if v.Default != "" && !strings.Contains(v.Help, "Default:") {
		item += " Default: `" + v.Default + "`."
	}
	if len(v.Tag.Envs) > 0 {
		item += " Environment: `" + strings.Join(v.Tag.Envs, "`, `") + "`."
	}
	return item + "\n"
}

// writeDetail writes the long help of a command. Indented lines become a block of code. The examples are
// left out, because the guides show how to use the commands.
func writeDetail(w io.Writer, text string) {
	text = examples().ReplaceAllString(text, "")
	var block []string
	indented := false
	flush := func() {
		switch {
		case len(block) == 0:
		case indented:
			fmt.Fprintf(w, "\n```text\n%s\n```\n", strings.Join(block, "\n"))
		default:
			fmt.Fprintf(w, "\n%s\n", markdown(strings.Join(block, "\n")))
		}
		block = nil
	}
	for line := range strings.SplitSeq(text, "\n") {
		line, indent := strings.CutPrefix(line, "  ")
		if line == "" || indent != indented {
			flush()
		}
		if indented = indent; line != "" {
			block = append(block, line)
		}
	}
	flush()
}

var (
	examples = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`(?m)^Examples?:\n+(?:  .*\n?)+`)
	})
	quotedCommand = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`'rpp-node [^']*'`)
	})
	markdownEscapes = strings.NewReplacer(`\`, `\\`, "*", `\*`, "<", `\<`, "[", `\[`, "`", "\\`", "~", `\~`, "$", `\$`)
)

// markdown escapes help text, and formats the commands that it quotes as code.
func markdown(text string) string {
	var b strings.Builder
	end := 0
	for _, at := range quotedCommand().FindAllStringIndex(text, -1) {
		b.WriteString(markdownEscapes.Replace(text[end:at[0]]) + "`" + text[at[0]+1:at[1]-1] + "`")
		end = at[1]
	}
	return b.String() + markdownEscapes.Replace(text[end:])
}
