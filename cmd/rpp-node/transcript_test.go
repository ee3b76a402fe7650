package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"rpp-node/cmd/rpp-node/internal/buildinfo"
)

var updateTranscripts = flag.Bool("update-transcripts", false, "rewrite the output shown in the tutorial and the guides")

func manualPath(name string) string { return filepath.Join("..", "..", "docs", name) }

func readManualPage(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(manualPath(name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func fence(language string) *regexp.Regexp {
	return regexp.MustCompile("(?ms)^```" + language + "\n(.*?)^```$")
}

// fencedBlock returns the first code block of a language.
func fencedBlock(t *testing.T, page, language string) string {
	t.Helper()
	m := fence(language).FindStringSubmatch(page)
	if m == nil {
		t.Fatalf("the page has no %s block", language)
	}
	return m[1]
}

// shownCommands returns the commands of a transcript, which are the lines that begin with "$ ".
func shownCommands(block string) (commands []string) {
	for line := range strings.SplitSeq(block, "\n") {
		if command, ok := strings.CutPrefix(line, "$ "); ok {
			commands = append(commands, command)
		}
	}
	return commands
}

// writeFile returns a shell command that writes a text, which ends with a newline.
func writeFile(name, text string) string { return "cat >" + name + " <<'END'\n" + text + "END\n" }

// transcript is the console blocks of some pages, whose commands run one after the other in one shell.
type transcript struct {
	pages        []string
	setup        string           // a script that runs first, and whose output is not compared
	stages       map[string]stage // by the command, as a page shows it
	placeholders []placeholder    // values that the pages show as a name
	varying      []*regexp.Regexp // values that the pages show as examples, and that are not compared
}

// stage prepares the situation in which a page shows a command.
type stage struct {
	// before is a script that runs first. The file "$output" still has the previous command's output. The script
	// may set the variables TOKEN and HEX, which replace these words in later commands.
	before string
	// until are patterns for grep. The command is repeated until its output has all of them, so it must change nothing.
	until []string
	// lines is the length of that output, if it is not 0. A passing problem of a busy machine adds lines to a status.
	lines int
}

// settleSeconds ends the repetitions of a command. The comparison with the page then shows what is wrong.
const settleSeconds = 120

// check compares the output of the commands with the pages. Only the differences that essential removes are allowed.
func (tr transcript) check(t *testing.T) {
	t.Helper()
	blocks := fence("console")
	var commands []string
	for _, name := range tr.pages {
		shown := shownCommands(strings.Join(blocks.FindAllString(readManualPage(t, name), -1), "\n"))
		if len(shown) == 0 {
			t.Fatalf("%s shows no command", name)
		}
		commands = append(commands, shown...)
	}
	for command := range tr.stages {
		if !slices.Contains(commands, command) {
			t.Fatalf("the test prepares the command %q, but no page shows it", command)
		}
	}
	outputs := tr.run(t, commands)
	for _, name := range tr.pages {
		actual := blocks.ReplaceAllStringFunc(readManualPage(t, name), func(shown string) string {
			block := "```console\n"
			for _, command := range shownCommands(shown) {
				block += "$ " + command + "\n" + withPlaceholders(outputs[0], tr.placeholders)
				outputs = outputs[1:]
			}
			block += "```"
			if tr.essential(block) == tr.essential(shown) {
				return shown
			}
			if !*updateTranscripts {
				t.Errorf("docs/%s shows\n%s\nbut the output is\n%s\nTo update the page, run this test with -args -update-transcripts.", name, shown, block)
			}
			return block
		})
		if *updateTranscripts {
			if err := os.WriteFile(manualPath(name), []byte(actual), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// essential removes the varying values and repeated spaces from a block, and the mention of a split. As the tutorial
// says, the leader may not split a proof on a busy machine, where elections occur and the workers' measured speeds differ.
func (tr transcript) essential(block string) string {
	for _, value := range tr.varying {
		block = value.ReplaceAllString(block, "…")
	}
	return regexp.MustCompile(` +`).ReplaceAllString(strings.ReplaceAll(block, ", split over 2 workers", ""), " ")
}

// script returns the shell code that runs a command in its stage, and leaves the standard output in the file "$output".
// A command that ends in "# fails" must fail, and its standard error is included. Every other command must succeed.
func (s stage) script(command string) string {
	command = strings.NewReplacer(" TOKEN", " $TOKEN", " HEX", " $HEX").Replace(command)
	const orExit = ` 2>"$errors" || { cat "$errors"; exit 1; }` + "\n"
	run := "{ " + command + "\n} >\"$output\""
	script := "{ :\n" + s.before + "\n} >/dev/null" + orExit
	switch {
	case strings.HasSuffix(command, " # fails"):
		return script + "if " + run + " 2>&1; then echo 'this command must fail'; exit 1; fi\n"
	case len(s.until) > 0:
		settled := run + ` 2>"$errors"`
		for _, pattern := range s.until {
			settled += " && grep -q '" + pattern + `' "$output"`
		}
		if s.lines > 0 {
			settled += fmt.Sprintf(` && [ $(wc -l <"$output") -eq %d ]`, s.lines)
		}
		return script + fmt.Sprintf("end=$((SECONDS + %d))\nuntil %s || [ $SECONDS -gt $end ]; do sleep 0.5; done\n", settleSeconds, settled)
	}
	return script + run + orExit
}

// shownAddress matches the addresses of nodes in the manual.
var shownAddress = regexp.MustCompile(`(?:127|10)\.0\.0\.\d:7[45]\d0`)

// run returns the output of each command. Free ports and a local folder replace the addresses and the data directory
// that the pages show.
func (tr transcript) run(t *testing.T, commands []string) []string {
	t.Helper()
	const separator = "=== end of output ===\n"
	const endOutput = "printf %s '" + separator + "'\n"
	script := "output=$PWD/.output errors=$PWD/.stderr\n" + tr.setup + endOutput
	for _, command := range commands {
		script += tr.stages[command].script(command) + "cat \"$output\"\n" + endOutput
	}
	toLocal, toShown := []string{"/var/lib/rpp", "var-lib-rpp"}, []string{"var-lib-rpp", "/var/lib/rpp"}
	for _, shown := range shownAddress.FindAllString(script, -1) {
		if !slices.Contains(toLocal, shown) {
			free := "127.0.0.1:" + strconv.Itoa(threePorts(t.Cleanup))
			toLocal, toShown = append(toLocal, shown, free), append(toShown, free, shown)
		}
	}
	out, err := paste(t, strings.NewReplacer(toLocal...).Replace(script))
	out = passingNotice.ReplaceAllString(out, "")
	outputs := strings.Split(strings.NewReplacer(toShown...).Replace(out), separator)[1:] // without the setup's output
	if err != nil || len(outputs) != len(commands)+1 {
		t.Fatalf("%d of %d commands finished: %v\n%s", max(len(outputs)-1, 0), len(commands), err, out)
	}
	return outputs
}

// passingNotice matches lines that may come at any moment: the shell's report that a stage has killed a node,
// a command's note that it waits for a leader, and the attempts of a job whose worker has stalled.
var passingNotice = regexp.MustCompile(`(?m)^(?:bash: line \d+: +\d+ Killed|note: retrying after |  attempts  ).*\n`)

// placeholder replaces a value with a name. The second group of the pattern is the padding of a table column.
type placeholder struct {
	name    string
	pattern *regexp.Regexp
}

var (
	versionPlaceholder = placeholder{"<x.y.z>", regexp.MustCompile(`\b(` + regexp.QuoteMeta(buildinfo.Version) + `\S*)(  +)`)}
	tokenPlaceholder   = placeholder{"<token>", regexp.MustCompile(`\b(rpp1\.\S+)(  +)?`)}

	// machinePlaceholders replace the values that depend on the machine or the build.
	machinePlaceholders = []placeholder{
		{"<time>", regexp.MustCompile(`\b((?:\d+m)?\d+(?:\.\d+)? ?(?:ms|s|min)|\d+m)\b(  +)?`)},
		{"<link>", regexp.MustCompile(`(http://127\.0\.0\.1:\d+/enter/\S+)(  +)?`)},
		{"<size>", regexp.MustCompile(`\b(\d+(?:\.\d+)? [MGTP]iB)\b(  +)?`)},
		versionPlaceholder,
	}
)

func withPlaceholders(output string, placeholders []placeholder) string {
	for _, p := range placeholders {
		output = p.pattern.ReplaceAllStringFunc(output, func(value string) string {
			if p.pattern.FindStringSubmatch(value)[2] == "" {
				return p.name
			}
			return fmt.Sprintf("%-*s ", len(value)-1, p.name)
		})
	}
	return output
}
