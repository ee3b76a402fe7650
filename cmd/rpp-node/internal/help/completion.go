package help

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/prover/circuit"
	"rpp-node/prover/system/soundness"
)

// CompletionCmd prints a script for a shell. The script asks this program what may follow,
// so that it never differs from what the parser takes.
type CompletionCmd struct {
	Shell string `arg:"" help:"The shell: bash, zsh or fish." enum:"bash,zsh,fish"`
}

func (c *CompletionCmd) Help() string {
	return "Examples:\n" +
		"  eval \"$(rpp-node completion bash)\"                                     # in ~/.bashrc, or ~/.zshrc with zsh\n" +
		"  rpp-node completion fish > ~/.config/fish/completions/rpp-node.fish"
}

func (c *CompletionCmd) Run(e *cli.Env) error {
	_, err := fmt.Fprint(e.Out, completionScripts[c.Shell])
	return err
}

// Lines of 'rpp-node complete' that ask the shell for names of its own.
const (
	CompleteFiles = ":files"
	CompleteDirs  = ":dirs"
)

var completionScripts = map[string]string{
	"bash": `# Completion of rpp-node for bash.
_rpp_node() {
	local line
	COMPREPLY=()
	while IFS= read -r line; do
		case $line in
		:files) compopt -o default 2>/dev/null || _rpp_node_names -f ;;
		:dirs) compopt -o dirnames -o nospace 2>/dev/null || _rpp_node_names -d ;;
		*) COMPREPLY+=("${line%%$'\t'*}") ;;
		esac
	done < <("${COMP_WORDS[0]}" complete -- "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
}
# Bash 3.2, which macOS has, lacks compopt.
_rpp_node_names() {
	local name
	while IFS= read -r name; do
		COMPREPLY+=("$name")
	done < <(compgen "$1" -- "${COMP_WORDS[COMP_CWORD]}")
}
complete -F _rpp_node rpp-node
`,
	"zsh": `#compdef rpp-node
# Completion of rpp-node for zsh.
_rpp-node() {
	local line
	local -a found
	for line in "${(@f)$("${words[1]}" complete -- "${(@)words[2,CURRENT]}" 2>/dev/null)}"; do
		case $line in
		:files) _files; return ;;
		:dirs) _files -/; return ;;
		?*) found+=("${${line//:/\\:}/$'\t'/:}") ;;
		esac
	done
	_describe rpp-node found
}
if [[ $funcstack[1] == _rpp-node ]]; then
	_rpp-node
else
	compdef _rpp-node rpp-node
fi
`,
	"fish": `# Completion of rpp-node for fish.
function __rpp_node
	set -l words (commandline -opc)
	set -l last (commandline -ct)
	for line in ($words[1] complete -- $words[2..-1] "$last" 2>/dev/null)
		switch $line
			case :files
				__fish_complete_path "$last"
			case :dirs
				__fish_complete_directories "$last"
			case '*'
				echo $line
		end
	end
end
complete -c rpp-node -f -a '(__rpp_node)'
`,
}

// CompleteCmd prints what may stand in place of the last word, a line each, with what it is
// behind a tab.
type CompleteCmd struct {
	Words []string `arg:"" optional:"" passthrough:""`
}

func (c *CompleteCmd) Run(e *cli.Env, app *kong.Kong) error {
	words := c.Words
	if len(words) > 0 && words[0] == "--" {
		words = words[1:]
	}
	if len(words) == 0 {
		words = []string{""}
	}
	for _, line := range Candidates(app.Model.Node, words) {
		if _, err := fmt.Fprintln(e.Out, line); err != nil {
			return err
		}
	}
	return nil
}

// Candidates finds what may stand in place of the last word.
func Candidates(root *kong.Node, words []string) []string {
	at, args := root, 0
	var flag *kong.Flag // whose value comes next
	last := words[len(words)-1]
	for _, w := range words[:len(words)-1] {
		switch {
		case w == "=": // bash breaks words there
		case flag != nil:
			flag = nil
		case strings.HasPrefix(w, "-"):
			if f := flagNamed(at, w); f != nil && !f.IsBool() {
				flag = f
			}
		case at.Name == "help" && at.Parent == root:
			at = childNamed(root, w)
		default:
			if child := childNamed(at, w); child != at {
				at, args = child, 0
			} else {
				args++
			}
		}
	}
	last = strings.TrimPrefix(last, "=")
	switch name, value, assigned := strings.Cut(last, "="); {
	case flag != nil:
		return valuesOf(flag.Value, flag.Name, "", last)
	case assigned:
		if f := flagNamed(at, name); f != nil {
			return valuesOf(f.Value, f.Name, name+"=", value)
		}
		return nil
	case strings.HasPrefix(last, "-"):
		return flagsOf(at, last)
	}
	if at.Name == "help" && at.Parent == root {
		at = root
	}
	var found []string
	for _, child := range at.Children {
		if !child.Hidden && strings.HasPrefix(child.Name, last) {
			found = append(found, child.Name+"\t"+child.Help)
		}
	}
	if positional := at.Positional; len(at.Children) == 0 && args < len(positional) {
		found = valuesOf(positional[args], positional[args].Name, "", last)
	}
	return found
}

// childNamed is the command under at that a word names, or at itself.
func childNamed(at *kong.Node, word string) *kong.Node {
	for _, child := range at.Children {
		if child.Name == word || slices.Contains(child.Aliases, word) {
			return child
		}
	}
	return at
}

// withDefault returns the command whose flags may follow a command, which for a group is its default command.
func withDefault(at *kong.Node) *kong.Node { return cmp.Or(at.DefaultCmd, at) }

// flagNamed finds a flag without a value in its word, nil for any other word.
func flagNamed(at *kong.Node, word string) *kong.Flag {
	for _, group := range withDefault(at).AllFlags(true) {
		for _, f := range group {
			if word == "--"+f.Name || f.Short != 0 && word == "-"+string(f.Short) {
				return f
			}
		}
	}
	return nil
}

func flagsOf(at *kong.Node, begun string) (found []string) {
	for _, group := range withDefault(at).AllFlags(true) {
		for _, f := range group {
			if name := "--" + f.Name; strings.HasPrefix(name, begun) {
				found = append(found, name+"\t"+f.Help)
			}
		}
	}
	return found
}

// knownValues are what flags take that the parser does not check.
var knownValues = map[string]func() []string{
	"family": func() (names []string) {
		for _, f := range circuit.Families() {
			names = append(names, f.Name)
		}
		return names
	},
	"profile": func() (names []string) {
		for _, p := range soundness.Profiles() {
			names = append(names, p.Name)
		}
		return names
	},
	"hash": func() []string { return []string{"poseidon2", "keccak"} },
}

// valuesOf lists what a flag or an argument takes, each behind what stands before it in its
// word.
func valuesOf(v *kong.Value, name, before, begun string) (found []string) {
	values := slices.Sorted(maps.Keys(v.EnumMap()))
	if known := knownValues[name]; known != nil && v.Enum == "" {
		values = known()
	}
	for _, value := range values {
		if value != "" && strings.HasPrefix(value, begun) {
			found = append(found, before+value)
		}
	}
	switch {
	case len(found) > 0 || v.Enum != "":
		return found
	case v.Tag.Type == "path" && v.Tag.PlaceHolder == "DIR":
		return []string{CompleteDirs}
	case v.Tag.Type == "path" || v.Tag.Type == "output":
		return []string{CompleteFiles}
	}
	return nil
}
