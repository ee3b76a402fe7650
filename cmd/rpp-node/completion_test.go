package main

import (
	"bytes"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/help"
	"rpp-node/prover/platform/testenv"
)

func TestCandidates(t *testing.T) {
	var c commands
	var out bytes.Buffer
	parser, err := newParser(&c, &cli.Env{Out: &out, Err: &out}, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	for line, want := range map[string]string{
		"clu":                           "cluster",
		"tokens ":                       "create list revoke",
		"--log-level debug tok":         "tokens",
		"cluster tok":                   "",
		"tokens cr":                     "create",
		"tokens create ":                "auditor operator validator voter worker",
		"tokens create voter ":          "",
		"--log-level ":                  "debug info off",
		"prove --profile production-":   "production-fast",
		"prove --profile=production-":   "--profile=production-fast",
		"prove --profile = production-": "production-fast", // as bash breaks it
		"prove --family prun":           "pruning",
		"jobs --state q":                "quarantined queued",
		"jobs --wat":                    "--watch",
		"prove --wit":                   "--witness",
		"prove -o ":                     help.CompleteFiles,
		"start --data ":                 help.CompleteDirs,
		"verify ":                       help.CompleteFiles,
		"help tokens cr":                "create",
		"status --json --decisions 1 d": "",
	} {
		var got []string
		for _, c := range help.Candidates(parser.Model.Node, strings.Split(line, " ")) {
			name, _, _ := strings.Cut(c, "\t")
			got = append(got, name)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q: %q, want %q", line, got, want)
		}
	}
	for _, c := range help.Candidates(parser.Model.Node, []string{""}) {
		if name, _, _ := strings.Cut(c, "\t"); name == "device" || name == "complete" {
			t.Errorf("%s is hidden", name)
		}
	}
}

// The script of each shell that is here completes in that shell.
func TestCompletionScripts(t *testing.T) {
	program, err := exec.LookPath("rpp-node")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for shell, ask := range map[string]string{
		"bash": `eval "$(rpp-node completion bash)"; COMP_WORDS=(rpp-node tokens cr); COMP_CWORD=2; _rpp_node; echo "${COMPREPLY[@]}"`,
		"fish": `source (rpp-node completion fish | psub); complete -C 'rpp-node tokens cr'`,
		"zsh":  `autoload -U compinit; compinit -D -d ` + dir + `/dump; source <(rpp-node completion zsh); words=(rpp-node tokens cr); CURRENT=3; _describe() { print -l -- $found }; _rpp-node`,
	} {
		t.Run(shell, func(t *testing.T) {
			if _, err := exec.LookPath(shell); err != nil {
				testenv.SkipMissing(t, "%s is not installed", shell)
			}
			cmd := exec.Command(shell, "-c", ask)
			cmd.Dir = dir
			cmd.Env = append(cmd.Environ(), "PATH="+filepath.Dir(program)+":/usr/bin:/bin", "HOME="+dir)
			out, err := cmd.CombinedOutput()
			if err != nil || !slices.Contains(strings.FieldsFunc(string(out), func(r rune) bool { return strings.ContainsRune("\t\n :", r) }), "create") {
				t.Errorf("%s: %v\n%s", shell, err, out)
			}
		})
	}
}
