package main

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"rpp-node/cmd/rpp-node/internal/buildinfo"
	"rpp-node/prover/testenv"
)

var updateTranscripts = flag.Bool("update-transcripts", false, "rewrite the output shown in the tutorial and the guides")

// The tutorial's commands print the output that the tutorial shows.
func TestTutorial(t *testing.T) {
	t.Parallel()
	testenv.FullOnly(t, "starts a cluster")
	checkTranscript(t, "use/tutorial.md", "export RPP_REMEMBER=$PWD/remembered\n")
}

// The guide's commands have a cluster prove a user's circuit.
func TestClusterCircuitsGuide(t *testing.T) {
	t.Parallel()
	testenv.FullOnly(t, "starts a cluster")
	checkTranscript(t, "use/cluster-jobs.md", "export RPP_REMEMBER=$PWD/remembered\n")
}

// The witness that the guide shows is valid and can be proved. The guide's Python program writes that witness.
func TestWitnessGuide(t *testing.T) {
	t.Parallel()
	page := readManualPage(t, "chain/guide.md")
	witness := fencedBlock(t, page, "json")
	checkTranscript(t, "chain/guide.md", "cat >block.json <<'END'\n"+witness+"END\n")
	t.Run("python", func(t *testing.T) {
		python, err := exec.LookPath("python3")
		if err != nil {
			testenv.SkipMissing(t, "python3 is not installed")
		}
		out, err := exec.CommandContext(t.Context(), python, "-I", "-c", fencedBlock(t, page, "python")).CombinedOutput()
		if err != nil || string(out) != witness {
			t.Errorf("the program does not print the witness that the page shows: %v\n%s", err, out)
		}
	})
}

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

// checkTranscript runs the commands of a page's console blocks in one shell, after the script setup,
// and compares their output with the page. Only the differences that essential removes are allowed.
func checkTranscript(t *testing.T, name, setup string) {
	t.Helper()
	page, blocks := readManualPage(t, name), fence("console")
	var commands []string
	for _, block := range blocks.FindAllString(page, -1) {
		commands = append(commands, shownCommands(block)...)
	}
	if len(commands) == 0 {
		t.Fatalf("%s shows no command", name)
	}
	outputs := runCommands(t, setup, commands)
	actual := blocks.ReplaceAllStringFunc(page, func(shown string) string {
		block := "```console\n"
		for _, command := range shownCommands(shown) {
			block += "$ " + command + "\n" + withPlaceholders(outputs[0])
			outputs = outputs[1:]
		}
		block += "```"
		if essential(block) == essential(shown) {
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

// essential removes repeated spaces from a transcript, and the mention of a split. As the tutorial says, the leader may
// not split a proof on a busy machine, where elections occur and the workers' measured speeds differ.
func essential(transcript string) string {
	return regexp.MustCompile(` +`).ReplaceAllString(strings.ReplaceAll(transcript, ", split over 2 workers", ""), " ")
}

// runCommands returns the standard output of each command. A command that ends in "# fails" must fail,
// and its standard error is included. Every other command must succeed. Free ports replace the shown ports.
func runCommands(t *testing.T, setup string, commands []string) []string {
	t.Helper()
	const separator = "=== end of output ===\n"
	script := setup
	for _, command := range commands {
		command, fails := strings.CutSuffix(command, " # fails")
		switch {
		case fails:
			script += fmt.Sprintf("if %s 2>&1; then echo 'this command must fail'; exit 1; fi\n", command)
		case strings.HasPrefix(command, "rpp-node status --data a | grep"): // The tutorial says to repeat this command.
			script += fmt.Sprintf("until { %s; } >.status 2>.stderr && [ $(grep -c -e '^voters *3 alive' -e '^workers *1 alive' .status) = 2 ]; do sleep 0.5; done\n", command) +
				"cat .status\n"
		default:
			script += fmt.Sprintf("{ %s\n} 2>.stderr || { cat .stderr; exit 1; }\n", command)
		}
		script += "printf %s '" + separator + "'\n"
	}
	var toFree, toShown []string
	for _, shown := range regexp.MustCompile(`127\.0\.0\.1:74[0-9]0`).FindAllString(script, -1) {
		if !slices.Contains(toFree, shown) {
			free := "127.0.0.1:" + strconv.Itoa(threePorts(t.Cleanup))
			toFree, toShown = append(toFree, shown, free), append(toShown, free, shown)
		}
	}
	out, err := paste(t, strings.NewReplacer(toFree...).Replace(script))
	outputs := strings.Split(strings.NewReplacer(toShown...).Replace(out), separator)
	if finished := len(outputs) - 1; err != nil || finished != len(commands) {
		t.Fatalf("%d of %d commands finished: %v\n%s", finished, len(commands), err, out)
	}
	return outputs
}

// placeholders replace the values that depend on the machine or the build. The second group of
// each pattern is the padding of a table column.
var placeholders = []struct {
	name    string
	pattern *regexp.Regexp
}{
	{"<time>", regexp.MustCompile(`\b((?:\d+m)?\d+(?:\.\d+)? ?(?:ms|s|min)|\d+m)\b(  +)?`)},
	{"<link>", regexp.MustCompile(`(http://127\.0\.0\.1:\d+/enter/\S+)(  +)?`)},
	{"<size>", regexp.MustCompile(`\b(\d+(?:\.\d+)? [MGTP]iB)\b(  +)?`)},
	{"<x.y.z>", regexp.MustCompile(`\b(` + regexp.QuoteMeta(buildinfo.Version) + `\S*)(  +)`)},
}

func withPlaceholders(output string) string {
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
