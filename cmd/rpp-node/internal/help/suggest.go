package help

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/alecthomas/kong"
)

// suggestionsMax is how many commands or flags an error offers.
const suggestionsMax = 3

// Synonyms are words from other tools, with the command that does the same here.
var Synonyms = map[string]string{
	"ps":       "jobs",
	"ls":       "jobs",
	"queue":    "jobs",
	"info":     "status",
	"nodes":    "cluster members",
	"workers":  "cluster members",
	"voters":   "cluster members",
	"finalize": "cluster finalise",
	"ui":       "console",
}

// subcommandSynonyms are words for which a subcommand of the same group is suggested, if the group has it.
var subcommandSynonyms = map[string]string{
	"delete": "revoke", "remove": "revoke", "rm": "revoke",
	"status": "show", "describe": "show", "info": "show",
	"logs": "watch", "wait": "watch",
	"stop": "cancel", "kill": "cancel",
	"download": "fetch",
}

// flagSynonyms are flags of other tools, with the flag that is suggested if the command has it.
var flagSynonyms = map[string]string{
	"-n": "limit", "-L": "limit", "-v": "verbose",
	"--jq": "json", "--format": "json", "--follow": "watch", "--status": "state",
}

// SuggestCommand returns the end of an error about a word that is no subcommand of a group. The result is empty if no
// command below root resembles the word.
func SuggestCommand(root, group *kong.Node, word string) string {
	word = strings.ToLower(word)
	var siblings []string
	for _, child := range visibleChildren(group) {
		siblings = append(siblings, child.Name)
	}
	if synonym := subcommandSynonyms[word]; slices.Contains(siblings, synonym) {
		return tryOneOf([]string{CommandLine(group) + " " + synonym})
	}
	if command, ok := Synonyms[word]; ok && (group.Parent == nil || strings.HasPrefix(command, group.Name+" ")) {
		return tryOneOf([]string{root.Name + " " + command})
	}
	if found := closest(word, siblings, 1); len(found) > 0 {
		return didYouMean(found)
	}
	if found := commandsWithin(root, word, 0); len(found) > 0 {
		return tryOneOf(found)
	}
	// Two edits turn a word of three letters into almost any other word.
	if len(word) <= 3 {
		return ""
	}
	if found := closest(word, siblings, 2); len(found) > 0 {
		return didYouMean(found)
	}
	return tryOneOf(commandsWithin(root, word, 1))
}

// commandsWithin lists the commands whose last word differs from a word by at most a number of edits, the shortest first.
func commandsWithin(root *kong.Node, word string, edits int) (found []string) {
	for queue := visibleChildren(root); len(queue) > 0; queue = append(queue[1:], visibleChildren(queue[0])...) {
		if editDistance(word, queue[0].Name) <= edits {
			found = append(found, CommandLine(queue[0]))
		}
	}
	return found
}

// UnknownFlag returns the error of a flag that the selected command lacks.
func UnknownFlag(ctx *kong.Context, flag string) error {
	at := ctx.Selected()
	if at == nil {
		at = ctx.Model.Node
	}
	var names []string
	for _, group := range withDefault(at).AllFlags(true) {
		for _, f := range group {
			names = append(names, f.Name)
		}
	}
	flag = typedFlag(ctx.Args, flag)
	if synonym := flagSynonyms[flag]; slices.Contains(names, synonym) {
		return fmt.Errorf("unknown flag %s; try --%s", flag, synonym)
	}
	if found := similarFlags(strings.ToLower(strings.TrimLeft(flag, "-")), names); len(found) > 0 {
		return fmt.Errorf("unknown flag %s%s", flag, didYouMean(found))
	}
	advice := fmt.Sprintf("'%s --help' lists the flags", CommandLine(at))
	if !strings.HasPrefix(flag, "--") && len(at.Positional) > 0 {
		advice += " (if a name begins with a dash, put it last, after --)"
	}
	return fmt.Errorf("unknown flag %s; %s", flag, advice)
}

// typedFlag returns the whole word in which the parser has met an unknown letter, such as -json for -j.
func typedFlag(args []string, flag string) string {
	if strings.HasPrefix(flag, "--") || slices.Contains(args, flag) {
		return flag
	}
	for _, word := range args {
		name, _, _ := strings.Cut(word, "=")
		hasOneDash := strings.HasPrefix(name, "-") && !strings.HasPrefix(name, "--")
		if hasOneDash && strings.Contains(name, flag[1:]) {
			return name
		}
	}
	return flag
}

// similarFlags allows fewer edits in a shorter name, and none in a name of two letters or less.
func similarFlags(typed string, names []string) (found []string) {
	const lettersPerEdit, editsMax = 3, 2
	for _, name := range closest(typed, names, min(len(typed)/lettersPerEdit, editsMax)) {
		found = append(found, "--"+name)
	}
	return found
}

// closest returns the names that need the fewest edits, at most editsMax. If there are none, it returns the names that
// have a part, between dashes, that begins with the word.
func closest(word string, names []string, editsMax int) (found []string) {
	for edits := 0; edits <= editsMax && len(found) == 0; edits++ {
		found = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return editDistance(word, name) > edits })
	}
	if len(found) > 0 || len(word) < 2 {
		return found
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !strings.Contains("-"+name, "-"+word) })
}

// editDistance counts the insertions, deletions, substitutions and swaps of adjacent letters that turn a into b.
func editDistance(a, b string) int {
	var beforeLast, last []int
	for i := range len(a) + 1 {
		row := make([]int, len(b)+1)
		for j := range row {
			switch {
			case i == 0 || j == 0:
				row[j] = i + j
			case a[i-1] == b[j-1]:
				row[j] = last[j-1]
			default:
				row[j] = 1 + min(last[j], row[j-1], last[j-1])
				if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
					row[j] = min(row[j], 1+beforeLast[j-2])
				}
			}
		}
		beforeLast, last = last, row
	}
	return last[len(b)]
}

func didYouMean(names []string) string {
	var quoted []string
	for _, name := range names[:min(len(names), suggestionsMax)] {
		quoted = append(quoted, strconv.Quote(name))
	}
	return ", did you mean " + strings.Join(quoted, " or ") + "?"
}

// tryOneOf is empty if there are no commands.
func tryOneOf(commands []string) string {
	if len(commands) == 0 {
		return ""
	}
	return "; try '" + strings.Join(commands[:min(len(commands), suggestionsMax)], "' or '") + "'"
}
