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

With the flag --help, each command prints its section and examples. With -h, it prints a summary.
Optional arguments are in brackets. Each argument and flag is described once, and later sections link to that description.
Every command accepts "ls" for "list", "view" for "show", and "rm" for "delete" or "remove".
[Errors](errors.md) explains the exit codes and the error codes.
An output file must differ from the other outputs and from the inputs. An unsealed aggregate may replace the aggregate that it extends.
Without --overwrite, a command replaces only [an earlier result of the same kind](reference/written-files.md).
`

// sharedFlagCommands is how many commands must have a flag for it to be listed under "Shared flags".
const sharedFlagCommands = 10

// referencePage is a Markdown page that describes each argument, flag and block of code only once.
type referencePage struct {
	bytes.Buffer
	// shared has the list items of the shared flags, by name.
	shared map[string]string
	// usual lists the shared flags that most commands accept. Only other commands list theirs.
	usual string
	// first maps each text that the page has so far to the command in whose section it stands.
	first map[string]*kong.Node
}

// reference returns one Markdown page that describes every visible command.
func reference(root *kong.Node) []byte {
	commands := visibleCommands(root)
	p := &referencePage{shared: sharedFlags(commands), first: map[string]*kong.Node{}}
	p.usual = p.commonestSharedList(commands)
	p.WriteString(referenceIntroduction)
	writeIndex(p, root)
	p.WriteString("\n## Global flags\n\nEvery command accepts these flags.\n\n")
	for _, f := range visibleFlags(root) {
		p.WriteString(flagItem(f))
	}
	fmt.Fprintf(p, "\n## Shared flags\n\nUnless its section lists other shared flags, a command without subcommands accepts %s.\n\n", p.usual)
	for _, name := range slices.Sorted(maps.Keys(p.shared)) {
		p.WriteString(p.shared[name])
	}
	for _, c := range commands {
		p.writeCommand(c)
	}
	return p.Bytes()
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

// sharedList names the shared flags that a command accepts.
func (p *referencePage) sharedList(c *kong.Node) string {
	var names []string
	for _, f := range visibleFlags(c) {
		if p.shared[f.Name] == flagItem(f) {
			names = append(names, "`--"+f.Name+"`")
		}
	}
	switch len(names) {
	case 0:
		return "none"
	case len(p.shared):
		return "all"
	}
	slices.Sort(names)
	return strings.Join(names, ", ")
}

// commonestSharedList returns the list of shared flags that the most commands without subcommands have.
func (p *referencePage) commonestSharedList(commands []*kong.Node) (commonest string) {
	count := map[string]int{}
	for _, c := range commands {
		if len(visibleChildren(c)) > 0 {
			continue
		}
		list := p.sharedList(c)
		count[list]++
		if count[list] > count[commonest] {
			commonest = list
		}
	}
	return commonest
}

// earlier returns the command in whose section the page already has a text. If there is none, the
// text becomes that of c.
func (p *referencePage) earlier(text string, c *kong.Node) (*kong.Node, bool) {
	at, ok := p.first[text]
	if !ok {
		p.first[text] = c
	}
	return at, ok
}

// writeIndex links to the top-level commands, in one list item for each group.
func writeIndex(w io.Writer, root *kong.Node) {
	previous := ""
	for _, c := range visibleChildren(root) {
		title := "Other commands:"
		if c.Group != nil {
			title = c.Group.Title
		}
		separator := ","
		if title != previous {
			separator = "\n- " + title
		}
		previous = title
		fmt.Fprintf(w, "%s %s", separator, commandLink(c))
	}
	fmt.Fprintln(w)
}

// commandLink is a link to the section of a command.
func commandLink(c *kong.Node) string {
	return fmt.Sprintf("[`%s`](#%s)", c.Name, pageName(c))
}

func (p *referencePage) writeCommand(c *kong.Node) {
	fmt.Fprintf(p, "\n%s %s\n\n", strings.Repeat("#", len(strings.Fields(CommandLine(c)))), CommandLine(c))
	fmt.Fprintln(p, markdown(c.Help))
	if len(c.Aliases) > 0 {
		fmt.Fprintf(p, "\nAlias: `%s`.\n", strings.Join(c.Aliases, "`, `"))
	}
	var children []string
	for _, child := range visibleChildren(c) {
		link := commandLink(child)
		if child == c.DefaultCmd {
			link += " (default)"
		}
		children = append(children, link)
	}
	if len(children) > 0 {
		fmt.Fprintf(p, "\nSubcommands: %s.\n", strings.Join(children, ", "))
	} else if len(c.Positional) > 1 { // The list below does not always show the order of the arguments.
		arguments := strings.TrimSpace(strings.TrimSuffix(strings.TrimPrefix(c.Summary(), c.Path()), "[flags]"))
		fmt.Fprintf(p, "\nUsage: `%s %s`\n", CommandLine(c), arguments)
	}
	items := p.valueItems(c)
	implied := p.usual
	if len(children) > 0 {
		implied = "none"
	}
	if list := p.sharedList(c); list != implied {
		items = append(items, "- [Shared flags](#shared-flags): "+list+".\n")
	}
	if len(items) > 0 {
		fmt.Fprintf(p, "\n%s", strings.Join(items, ""))
	}
	p.writeDetail(c)
}

// valueItems describes the arguments and the flags of a command, except its shared flags. The last
// item links to those that an earlier section describes.
func (p *referencePage) valueItems(c *kong.Node) (items []string) {
	var links []string
	add := func(name string, v *kong.Value, item string) {
		at, ok := p.earlier(name+description(v), c)
		if !ok {
			items = append(items, item)
			return
		}
		link := fmt.Sprintf("[`%s`](#%s)", name, pageName(at))
		if v.Required && v.Flag != nil { // Nothing else in the section says that the command needs this flag.
			link += " (required)"
		}
		links = append(links, link)
	}
	for _, v := range c.Positional {
		add(v.Summary(), v, valueItem(v.Summary(), v))
	}
	for _, f := range visibleFlags(c) {
		if item := flagItem(f); item != p.shared[f.Name] {
			add(flagName(f), f.Value, item)
		}
	}
	if len(links) > 0 {
		items = append(items, "- As above: "+strings.Join(links, ", ")+".\n")
	}
	return items
}

func flagName(f *kong.Flag) string {
	if f.Short != 0 {
		return fmt.Sprintf("-%c, --%s", f.Short, f.Name)
	}
	return "--" + f.Name
}

func flagItem(f *kong.Flag) string {
	name := flagName(f)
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
	return fmt.Sprintf("- `%s`: %s\n", name, description(v))
}

// description is the help of a flag or an argument, followed by the properties that the help does not state.
func description(v *kong.Value) string {
	item := markdown(v.Help)
	if v.Required && v.Flag != nil && !strings.Contains(v.Help, "Required.") {
		item += " Required."
	}
	values := slices.DeleteFunc(v.EnumSlice(), func(s string) bool { return s == "" })
	words := strings.FieldsFunc(v.Help, func(r rune) bool { return strings.ContainsRune(" ,.:;()", r) })
	if slices.ContainsFunc(values, func(value string) bool { return !slices.Contains(words, value) }) {
		item += " Values: `" + strings.Join(values, "`, `") + "`."
	}
	if v.Default != "" && !strings.Contains(v.Help, "Default:") {
		item += " Default: `" + v.Default + "`."
	}
	if len(v.Tag.Envs) > 0 {
		item += " Environment: `" + strings.Join(v.Tag.Envs, "`, `") + "`."
	}
	return item
}

// writeDetail writes the long help of a command. Indented lines become a block of code. The examples are
// left out, because the guides show how to use the commands.
func (p *referencePage) writeDetail(c *kong.Node) {
	text := examples().ReplaceAllString(c.Detail, "")
	var block []string
	indented := false
	flush := func() {
		switch {
		case len(block) == 0:
		case indented:
			p.writeCode(c, strings.Join(block, "\n"))
		default:
			fmt.Fprintf(p, "\n%s\n", markdown(strings.Join(block, "\n")))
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

// writeCode writes a block of code, or a link to the earlier section that has it.
func (p *referencePage) writeCode(c *kong.Node, code string) {
	if at, ok := p.earlier(code, c); ok {
		fmt.Fprintf(p, "\nSee %s.\n", commandLink(at))
		return
	}
	fmt.Fprintf(p, "\n```text\n%s\n```\n", code)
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
