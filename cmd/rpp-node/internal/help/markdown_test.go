package help

import (
	"fmt"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	_ "rpp-node/prover/platform/testenv" // removes the variables of a real cluster
)

type copyCmd struct {
	From   string `arg:"" help:"File to copy, such as <a>*."`
	Also   string `arg:"" optional:"" help:"Another file."`
	Mode   string `enum:"fast,safe" default:"safe" env:"MODE" help:"See 'rpp-node man <command>'."`
	To     string `short:"o" required:"" placeholder:"FILE" help:"Copy to write."`
	JSON   bool   `help:"Print what was copied."`
	Secret bool   `hidden:""`
}

func (copyCmd) Help() string {
	return "It keeps the mode:\n  mode = 1\n\nExample:\n  tool copy a -o b"
}

type pasteCmd struct{}

func (pasteCmd) Help() string { return "So does this command:\n  mode = 1" }

func TestReference(t *testing.T) {
	type listCmd struct {
		JSON bool `help:"Print as JSON."`
		Long bool `help:"Print details."`
	}
	type statCmd struct {
		JSON bool `help:"Print as JSON."`
	}
	type fileCmd struct {
		Stat statCmd `cmd:"" default:"1" help:"Describe a file."`
	}
	type moveCmd struct {
		File  string `arg:"" help:"File to move."`
		A, B  bool   `help:"In a group."`
		Speed string `enum:"fast,safe" default:"safe" help:"Speed: fast or safe."`
		Into  string `required:"" help:"Target folder."`
	}
	options := []kong.Option{kong.Name("tool")}
	for i := range sharedFlagCommands {
		options = append(options, kong.DynamicCommand(fmt.Sprint("list", i), "List files.", "", &listCmd{}))
	}
	parser, err := kong.New(&struct {
		Copy   copyCmd  `cmd:"" help:"Copy a file."`
		Move   moveCmd  `cmd:"" help:"Move a file."`
		Rename moveCmd  `cmd:"" help:"Rename a file."`
		File   fileCmd  `cmd:"" help:"Inspect files."`
		Paste  pasteCmd `cmd:"" help:"Paste a file."`
		Secret struct{} `cmd:"" hidden:""`
	}{}, options...)
	if err != nil {
		t.Fatal(err)
	}
	page := string(reference(parser.Model.Node))
	for text, want := range map[string]int{
		"\n- Other commands: [`copy`](#tool-copy), [`move`](#tool-move), ": 1,
		"\n## tool copy\n": 1,
		"- `<from>`: File to copy, such as \\<a>\\*.\n":                                                                  1,
		"- `--mode=MODE`: See `rpp-node man <command>`. Values: `fast`, `safe`. Default: `safe`. Environment: `MODE`.\n": 1,
		"- `-o, --to=FILE`: Copy to write. Required.\n":                                                                  1,
		"\nIt keeps the mode:\n\n```text\nmode = 1\n```\n\n## tool move\n":                                               1,
		"- `--json`: Print what was copied.\n":                                                                           1,
		"- `--json`: Print as JSON.\n":                                                                                   1,
		"(#shared-flags): `--json`.\n":                                                                                   1,
		"\nSubcommands: [`stat`](#tool-file-stat) (default).\n":                                                          1,
		"\nDescribe a file.\n":                                                                                           1,
		"\n### tool file stat\n\nDescribe a file.\n":                                                                     1,
		"\nUsage: `tool copy --to=FILE <from> [<also>]`\n":                                                               1,
		"Usage:":                                  1,
		"accepts all.\n":                          1,
		"(#shared-flags): all.\n":                 0,
		"(#shared-flags): none.\n":                4,
		"- `--a`: In a group.\n":                  1,
		"File to move.":                           1,
		"Speed: fast or safe. Default: `safe`.\n": 1,
		"mode = 1":                                1,
		"\nSo does this command:\n\nSee [`copy`](#tool-copy).\n": 1,
		"- As above: [`<file>`](#tool-move), [`--a`](#tool-move), [`--b`](#tool-move), [`--speed`](#tool-move), [`--into`](#tool-move) (required).\n": 1,
		"secret": 0,
	} {
		if got := strings.Count(page, text); got != want {
			t.Errorf("the page has %q %d times, want %d:\n%s", text, got, want, page)
		}
	}
}
