package main

import (
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/prover/platform/testenv"
)

// shellBlocks are the blocks of a document that a reader may paste into a shell.
func shellBlocks(t *testing.T, file string) []string {
	b, err := os.ReadFile(filepath.Join("..", "..", file))
	if err != nil {
		t.Fatal(err)
	}
	var blocks []string
	for _, m := range regexp.MustCompile("(?ms)^ *```sh\n(.*?)^ *```$").FindAllStringSubmatch(string(b), -1) {
		blocks = append(blocks, m[1])
	}
	return blocks
}

// Every command that a document shows is one that the parser takes.
func TestDocumentedCommandsParse(t *testing.T) {
	inner := regexp.MustCompile(`"?\$\(([^()]*)\)"?`)
	pages := []string{"README.md", "docs/runbook.md"}
	for _, folder := range []string{"use", "operate", "reference", "chain"} {
		files, err := filepath.Glob(manualPath(folder + "/*.md"))
		if err != nil || len(files) == 0 {
			t.Fatalf("docs/%s has no pages: %v", folder, err)
		}
		for _, file := range files {
			pages = append(pages, "docs/"+folder+"/"+filepath.Base(file))
		}
	}
	count := 0
	for _, file := range pages {
		for _, block := range shellBlocks(t, file) {
			for line := range strings.Lines(block) {
				line, _, _ = strings.Cut(line, " #")
				for _, m := range inner.FindAllStringSubmatch(line, -1) {
					count += parses(t, file, m[1])
				}
				count += parses(t, file, inner.ReplaceAllString(line, "WORD"))
			}
		}
	}
	if count < 150 {
		t.Errorf("only %d commands were found", count)
	}
}

// The help of every command has an example of it.
func TestEveryCommandShowsAnExample(t *testing.T) {
	var c commands
	var out bytes.Buffer
	parser, err := newParser(&c, &cli.Env{Out: &out, Err: &out}, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	for _, leaf := range parser.Model.Leaves(true) {
		if leaf.Parent.DefaultCmd == leaf {
			leaf = leaf.Parent // is called by its parent's name
		}
		command := "rpp-node"
		for _, word := range strings.Fields(leaf.Path()) {
			if !strings.ContainsAny(word[:1], "<[(") && word != "rpp-node" { // arguments and other names
				command += " " + word
			}
		}
		if !strings.Contains(leaf.Detail, command) {
			t.Errorf("%s: no example of %q in its help:\n%s", leaf.Path(), command, leaf.Detail)
		}
		if leaf.Help == "" {
			t.Errorf("%s: no help", leaf.Path())
		}
	}
}

// quotedText is one word to a shell, with all its spaces.
var quotedText = regexp.MustCompile(`"[^"]*"|'[^']*'`)

// parses checks one line, if it is a command of ours.
func parses(t *testing.T, file, line string) int {
	words := strings.Fields(quotedText.ReplaceAllString(line, "WORD"))
	for len(words) > 0 && strings.Contains(words[0], "=") { // variables before the command
		words = words[1:]
	}
	if len(words) == 0 || strings.TrimPrefix(words[0], "bin/") != "rpp-node" {
		return 0
	}
	for i, w := range words { // redirections and what follows
		if strings.ContainsAny(w, "<>&|;") {
			words = words[:i]
			break
		}
	}
	var c commands
	var out bytes.Buffer
	parser, err := newLineParser(&c, words[1:], &cli.Env{Out: &out, Err: &out}, func(int) {}, acceptEquivalents(words[1:]))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := parser.Parse(words[1:]); err != nil {
		t.Errorf("%s: %s: %v", file, strings.TrimSpace(line), err)
	}
	return 1
}

// awaitThreeVoters is a shell command that waits until the cluster of the voter a has three voters with a vote.
const awaitThreeVoters = `until [ "$(rpp-node cluster members --data a 2>/dev/null | grep -c -e follower -e leader)" = 3 ]; do sleep 0.5; done` + "\n"

// The README's commands for an operator, pasted one after the other, make a cluster of three and a proof.
// Only the ports are others, and the program is this test.
func TestReadmeMakesACluster(t *testing.T) {
	t.Parallel()
	testenv.FullOnly(t, "starts a cluster")
	blocks := shellBlocks(t, "README.md")
	first := slices.IndexFunc(blocks, func(block string) bool { return strings.HasPrefix(block, "rpp-node init ") })
	if first < 0 || first+1 == len(blocks) {
		t.Fatalf("%d blocks, want one that makes a cluster and then one that proves", len(blocks))
	}
	if commands := strings.Count(blocks[first], "\n"); commands > 4 {
		t.Errorf("%d commands from the built program to a cluster, want at most 4:\n%s", commands, blocks[first])
	}
	script := "export RPP_REMEMBER=$PWD/remembered\n" + blocks[first] + awaitThreeVoters + "rpp-node cluster members --data a\n" +
		"rpp-node circuits sample mine\n" + blocks[first+1] + "rpp-node verify mine\n"
	ports := map[string]string{}
	script = regexp.MustCompile(`127\.0\.0\.1:74[0-9]0`).ReplaceAllStringFunc(script, func(shown string) string {
		if ports[shown] == "" {
			ports[shown] = "127.0.0.1:" + strconv.Itoa(threePorts(t.Cleanup))
		}
		return ports[shown]
	})
	out, err := paste(t, script)
	for _, want := range []string{`(?m)^a +voter +alive`, `(?m)^c +voter +alive`, `(?m)^proved mine.circuit .*\(job [0-9a-f]+\)`, `(?m)^verified mine.proof against `} {
		if !regexp.MustCompile(want).MatchString(out) {
			t.Errorf("no %q", want)
		}
	}
	if err != nil || t.Failed() {
		t.Errorf("%v\n%s", err, out)
	}
}

// paste runs commands in a shell in an empty folder, and ends what they have left behind.
// testscript has put the program on the PATH.
func paste(t *testing.T, script string) (string, error) {
	dir := t.TempDir()
	printLogsOnFailure(t, dir)
	ctx, cancel := context.WithTimeout(t.Context(), hangTimeout(t, scriptTimeout))
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", "set -e\n"+script)
	cmd.Dir = dir
	group := testenv.ProcessGroup(t)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: group}
	out, err := os.Create(filepath.Join(t.TempDir(), "output")) // A pipe would stay open in the nodes.
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	cmd.Stdout, cmd.Stderr = out, out
	err = cmd.Run()
	syscall.Kill(-group, syscall.SIGKILL)
	text, readErr := os.ReadFile(out.Name())
	return string(text), errors.Join(err, readErr)
}
