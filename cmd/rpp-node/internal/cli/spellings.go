package cli

import (
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// equivalents lists the words that name one thing in different commands. Each word of a row is accepted for the others.
var equivalents = [][]string{
	{"list", "ls"},
	{"show", "get", "inspect", "view"},
	{"delete", "remove", "rm"},
	{"jobs", "job"},
	{"circuits", "circuit"},
	{"tenants", "tenant"},
	{"tokens", "token"},
}

// Equivalents returns a word together with the words that are accepted for it.
func Equivalents(word string) []string {
	for _, row := range equivalents {
		if slices.Contains(row, word) {
			return row
		}
	}
	return []string{word}
}

// longSpellings lists the other spellings of commands and of groups. They are not in the parser's tree, so nothing shows
// them. The first matching row applies.
var longSpellings = []struct {
	long, short string
	verbose     bool // The long spelling implies --verbose.
}{
	{long: "validator proofs submit", short: "submit"},
	{long: "validator proofs get", short: "jobs show", verbose: true},
	{long: "validator proofs list", short: "jobs list"},
	{long: "validator proofs watch", short: "jobs watch"},
	{long: "validator proofs fetch", short: "jobs fetch"},
	{long: "validator proofs cancel", short: "jobs cancel"},
	{long: "validator proofs delete", short: "jobs delete"},
	{long: "validator circuits list", short: "circuits registered"},
	{long: "validator circuits show", short: "circuits show"}, // Its equivalent 'inspect' is another command of the group.
	{long: "validator circuits", short: "circuits"},
	{long: "cluster status", short: "status", verbose: true},
	{long: "cluster tenants", short: "tenants"},
	{long: "cluster token", short: "tokens"},
	{long: "cluster circuits", short: "circuits"},
}

// GlobalValueFlags are the flags that may stand before or between the words of a command, and that take the next argument.
var GlobalValueFlags = []string{"--log-level", "--device"}

// ShortSpelling rewrites a command line that uses a long spelling, and returns any other line unchanged. The caller must
// turn --verbose on if verbose is true.
func ShortSpelling(args []string) (short []string, verbose bool) {
	for _, row := range longSpellings {
		if rest, found := cutCommand(args, strings.Fields(row.long)); found {
			return append(strings.Fields(row.short), rest...), row.verbose
		}
	}
	return args, false
}

// cutCommand returns the arguments without the words of a command, if only flags come before and between those words.
func cutCommand(args, words []string) (rest []string, found bool) {
	for i, arg := range args {
		switch {
		case strings.HasPrefix(arg, "-"), i > 0 && slices.Contains(GlobalValueFlags, args[i-1]):
			rest = append(rest, arg)
		case !slices.Contains(Equivalents(words[0]), arg):
			return nil, false
		case len(words) == 1:
			return append(rest, args[i+1:]...), true
		default:
			words = words[1:]
		}
	}
	return nil, false
}

// CommandName returns the words of a command without the program's name.
func CommandName(n *kong.Node) string {
	if n == nil || n.Parent == nil {
		return ""
	}
	return strings.TrimSpace(CommandName(n.Parent) + " " + n.Name)
}
