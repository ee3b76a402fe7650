package main

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/prover/platform/testenv"
)

// idCluster starts two voters, of which the first has a device, and gives them a job of each kind and a history.
const idCluster = `
ports A B N
env RPP_DATA=a
exec rpp-node init --name a --listen 127.0.0.1:$A --passphrase-file pass
run a 'runs: API' rpp-node start --data a --config small.toml --listen 127.0.0.1:$A --devices 1 --threads 1
exec rpp-node tokens create voter
setenv JOIN stdout
run b 'runs: API' rpp-node start --data b --name b --config small.toml --listen 127.0.0.1:$B --join $JOIN
until '(?m)^b .* follower ' rpp-node cluster members
exec rpp-node circuits enable
exec rpp-node tokens create validator --tenant acme
setenv JOIN stdout
exec rpp-node join $JOIN --data me
exec rpp-node tokens create auditor
setenv JOIN stdout
exec rpp-node join $JOIN --data bob
exec rpp-node tokens create worker
exec rpp-node circuits sample mine
exec rpp-node submit mine --as me --retry
exec rpp-node witness sample --family pruning --variant block-16 --seed 1 -o block.bin
exec rpp-node submit block.bin --aggregate --history main --items-dir items --wait --as me --retry
exec rpp-node cluster backup --proofs -o first.backup
exec rpp-node evidence collect -o evidence.tar.gz
exec rpp-node incident contain --family uptime --since 1h
`

const idFiles = `
-- pass --
correct horse battery staple
-- small.toml --
[store]
min_free = '1MiB'
min_free_share = 0.001
ballast = '1MiB'
[advanced]
raft_election_timeout = '2s'
`

// use is a command that takes the printed text as $ID, with its exit code and a pattern of its output. A command that
// must fail shows by its error that it has found the subject.
type use struct {
	command string
	exit    int
	says    string
}

// printedIDs lists the commands that print an ID or a digest, and the commands that take it. The rows run in order.
var printedIDs = []struct {
	command, pattern string
	uses             []use
}{
	{"jobs", `(?m)^([0-9a-f]{16}) +pruning`, []use{
		{"jobs show $ID", 0, "released"},
		{"jobs watch $ID", 0, "released"},
		{"jobs fetch $ID -o block.proof", 0, "block.proof"},
		{"cluster extract-backup first.backup --job $ID", 0, "intact"},
		{"jobs cancel $ID --as me", 4, "C403"},
		{"validator proofs aggregate $ID --as me", 0, "aggregation"},
		{"validator proofs aggregate --loose $ID --history main --items-dir items --expect-head none --as me", 4, "C424"},
	}},
	{"validator histories list", `(?m)^main .* ([0-9a-f]{16})[0-9a-f]{48}`, []use{
		{"validator histories rewind main --to $ID --as me", 0, "has the head $ID"},
		{"validator proofs aggregate --onto $ID --as me", 0, "aggregation"},
		{"submit block.bin --aggregate --history main --items-dir items --expect-head $ID --as me", 4, "C424"},
		{"validator proofs aggregate 00000000 --history main --items-dir items --expect-head $ID --as me", 2, "no job ID starts with 00000000"},
	}},
	{"validator aggregations list", `(?m)^([0-9a-f]{16})[0-9a-f]* .* main$`, []use{
		{"validator aggregations get $ID", 0, "released"},
		{"validator aggregations watch $ID", 0, "released"},
		{"validator aggregations fetch $ID --accept-unseen-leaves -o main.aggregate", 0, "main.aggregate"},
		{"validator aggregations cancel $ID --as me", 4, "C403"},
	}},
	{"jobs", `(?m)^([0-9a-f]{16}) +mine`, []use{
		{"cluster quarantine add spec $ID --tenant acme --reason drill", 4, "job $ID[0-9a-f]{48} is already released"},
		{"cluster quarantine add witness $ID --reason drill", 0, "of job $ID[0-9a-f]{48} is now in quarantine"},
		{"cluster quarantine lift witness $ID", 0, "no longer in quarantine"},
	}},
	{"jobs --json", `"witness_digest": "([0-9a-f]{12})`, []use{
		{"cluster quarantine add witness $ID --reason drill", 0, "witness $ID[0-9a-f]{52} is now in quarantine"},
		{"cluster quarantine lift witness $ID", 0, "no longer in quarantine"},
	}},
	{"jobs", `(?m)^([0-9a-f]{16}) +mine`, []use{{"jobs delete $ID --as me", 0, "deleted"}}},
	{"circuits inspect mine", `Fingerprint: ([0-9a-f]{64})`, []use{{"circuits show $ID", 0, "mine"}}},
	{"circuits registered", `(?m)^.*?\b([0-9a-f]{16})`, []use{{"circuits show $ID", 0, "mine"}, {"circuits remove $ID --as me", 0, "removed"}}},
	{"root show a/root.sealed", `digest ([0-9a-f]{64})`, []use{{"evidence verify evidence.tar.gz --root $ID", 0, "  root $ID"}}},
	{"evidence verify evidence.tar.gz --json", `"root": "([0-9a-f]{64})`, []use{{"evidence verify evidence.tar.gz --root $ID", 0, "^sound"}}},
	{"audit verify", `head (\S+)`, []use{{"audit verify --anchor $ID", 0, "^sound"}}},
	{"incident list --json", `"id": "([^"]+)"`, []use{
		{"incident contain --id $ID --family uptime --since 2h", 0, "$ID"},
		{"incident report $ID", 0, "Incident $ID"},
		{"incident report $ID --json", 0, `"report":`},
		{"incident export --id $ID -o incident.tar.gz", 0, "incident.tar.gz"},
		{"incident lift $ID", 0, "$ID"},
	}},
	{"tokens list", `(?m)^([0-9a-f]{32}) +worker`, []use{{"tokens revoke $ID", 0, "is revoked"}}},
	// Messages have only the first eight digits of a node's ID.
	{"tokens list", `(?m)^[0-9a-f]{32} +voter .* ([0-9a-f]{8})[0-9a-f]{8} +operator`, []use{
		{"cluster drain $ID", 0, "gets no more work"},
		{"cluster quarantine add node $ID --reason drill", 0, "is now in quarantine"},
		{"cluster quarantine lift node $ID", 0, "no longer in quarantine"},
		{"audit show --node $ID", 0, "."},
		{"audit export --node $ID -o b.jsonl", 0, "b.jsonl"},
		{"audit verify --node $ID", 0, "^sound"},
		{"audit accept $ID --reason drill", 2, "C511"},
		{"diag profile $ID --heap -o b.pprof", 0, "b.pprof"},
		{"cluster transfer $ID", 0, "b is now the leader"},
	}},
	{"cluster backup -o state.backup", `digest ([0-9a-f]{64})`, []use{
		{"cluster verify-backup state.backup --digest $ID", 0, "undamaged"},
		{"cluster extract-backup state.backup --digest $ID", 0, "JOB"},
		{"recover --backup state.backup --digest $ID --root a/root.sealed --passphrase-file pass --data n --name n --listen 127.0.0.1:$N", 0, "."},
		{"cluster restore state.backup --digest $ID --yes", 0, "restored"},
	}},
	{"tokens list", `(?m)^[0-9a-f]{32} +validator .* ([0-9a-f]{16}) +operator`, []use{{"cluster remove $ID", 0, "is removed"}}},
	{"cluster users", `(?m)^auditor-.* ([0-9a-f]{16})`, []use{
		{"cluster remove nobody $ID", 2, "nobody"},
		{"cluster dual-control on $ID a", 2, "a has the role voter"},
	}},
}

// TestCommandsAcceptPrintedIDs gives each printed ID to the commands that take it.
func TestCommandsAcceptPrintedIDs(t *testing.T) {
	testenv.FullOnly(t, "starts nodes")
	script := idCluster
	for _, p := range printedIDs {
		script += fmt.Sprintf("\nexec rpp-node %s\nsetenv ID stdout '%s'\n", p.command, p.pattern)
		for _, u := range p.uses {
			stream := map[bool]string{true: "stdout", false: "stderr"}[u.exit == 0]
			script += fmt.Sprintf("exit %d rpp-node %s\n%s '%s'\n", u.exit, u.command, stream, strings.ReplaceAll(u.says, "$ID", "'$ID'"))
		}
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "ids.txt"), []byte(strings.ReplaceAll(script, "''", "")+idFiles), 0o644); err != nil {
		t.Fatal(err)
	}
	runScripts(t, dir, scriptParams())
}

// takesID matches the help of an argument or a flag whose value is an ID or a digest.
var takesID = regexp.MustCompile(`\bIDs?\b|[dD]igest|[fF]ingerprint:|hexadecimal|HASH|quarantined subject|A job whose`)

// notPrinted are the parameters whose help matches takesID, although no command prints their values.
var notPrinted = []string{"chain-id", "cluster", "idempotency-key", "verbose", "kind", "seed-file"}

// parameter identifies an argument or a flag.
func parameter(command *kong.Node, v *kong.Value) string {
	return cli.CommandName(command) + " " + v.Name
}

func TestEveryIDParameterIsInTheTable(t *testing.T) {
	id := strings.Repeat("ab", cli.IDDigits/2)
	covered := map[string]bool{}
	parser, err := newParser(&commands{}, &cli.Env{}, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range printedIDs {
		for _, u := range p.uses {
			ctx, err := parser.Parse(strings.Fields(strings.ReplaceAll(u.command, "$ID", id)))
			if err != nil {
				t.Fatalf("%s: %v", u.command, err)
			}
			for _, v := range slices.Concat(ctx.Selected().Positional, flagValues(ctx.Selected())) {
				if strings.Contains(fmt.Sprint(reflect.Indirect(v.Target)), id) {
					covered[parameter(ctx.Selected(), v)] = true
				}
			}
		}
	}
	for _, leaf := range parser.Model.Leaves(true) {
		for _, v := range slices.Concat(leaf.Positional, flagValues(leaf)) {
			if takesID.MatchString(v.Help) && !slices.Contains(notPrinted, v.Name) && !covered[parameter(leaf, v)] {
				t.Errorf("%s, %s takes an ID or a digest, but printedIDs has no such use", leaf.Path(), v.Name)
			}
		}
	}
}
