package main

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/prover/platform/testenv"
)

// A writer is a command line that writes a file.
type writer struct {
	command string
	file    string
	mode    string // of the file, if it had the mode 644 before
}

const (
	private = "600"
	public  = "644"
	// notRun marks a command that takes minutes. Only its refusal is tested, and other scripts write its file.
	notRun = ""
)

// writers has every flag and argument through which a command writes a file. The command lines run in this order.
var writers = []writer{
	{"circuits sample s", "s.traces", private},
	{"circuits sample s", "s.circuit", public},
	{"circuits sample s", "s.statement", public},
	{"circuits export fibonacci --profile bench -o out", "out", public},
	{"witness sample --family pruning --variant block-16 --seed 1 -o out", "out", private},
	{"witness sample --family pruning --variant block-16 --seed 1 --bundle 2 -o w.bin", "w-002.bin", private},
	{"prove mine", "mine.proof", public},
	{"prove mine -o out", "out", public},
	{"prove mine --cpuprofile out", "out", public},
	{"prove mine --memprofile out", "out", public},
	{"prove block.bin --profile fast --hash keccak --upstream-out out", "out", public},
	{"prove block.bin --profile fast --upstream-out up", "up.instance.json", public},
	{"interop prove $VECTORS/fib3_p2_d4_small.circuit.json $VECTORS/instances/fib3.instance.json out", "out", public},
	{"aggregate block.proof -o out", "out", notRun},
	{"aggregate block.proof -o new --items-out out", "out", notRun},
	{"aggregate block.proof -o new --upstream-out out", "out", notRun},
	{"aggregate block.proof -o new --upstream-out up", "up.circuit.json", notRun},
	{"bench --circuit fibonacci --log-rows 6 --cpuprofile out", "out", public},
	{"bench --circuit fibonacci --log-rows 6 --memprofile out", "out", public},
	{"bench families --cpuprofile out", "out", notRun},
	{"bench families --memprofile out", "out", notRun},
	{"pipe --cpuprofile out", "out", notRun},
	{"pipe --memprofile out", "out", notRun},
	{"keys manifest --update out", "out", notRun},
	{"man --markdown out", "out", public},
	{"man --all .", "rpp-node-init.1", public},

	{"submit mine --as me", "mine.proof", public},
	{"submit mine --as me -o out", "out", public},
	{"submit block.bin --as me --aggregate --items-out out", "out", notRun},
	{"jobs fetch first --as me -o out", "out", public},
	{"jobs show first --as me --trace out", "out", private},
	{"validator proofs aggregate first --as me -o out", "out", notRun},
	{"validator proofs aggregate first --as me --items-out out", "out", notRun},
	{"validator aggregations fetch 0123abcd --as me -o out", "out", notRun},
	{"validator histories fetch main --as me -o out", "out", notRun},
	{"validator vrf export --as me -o out", "out", public},
	{"cluster backup -o out", "out", private},
	{"cluster backup --without-proofs -o out", "out", private},
	{"cluster backup --stale -o out", "out", private},
	{"cluster extract-backup first.backup -o .", "$JOB.proof", private},
	{"audit export -o out", "out", private},
	{"audit export --csv -o out", "out", private},
	{"evidence collect -o out", "out", private},
	{"incident export --id drill -o out", "out", private},
	{"incident report drill -o out", "out", private},
	{"diag profile a --heap -o out", "out", public},
	{"capacity record -o out", "out", public},
	{"capacity measure pruning/block-16 --threads 1 -o rates.jsonl", "rates.jsonl", public},
	{"capacity simulate --load pruning/block-16=6/m --rates rates.jsonl --for 1m --seeds 9 --html out", "out", public},
	{"capacity report --html out", "out", notRun},
	{"capacity plan --circuit mine.circuit --log-rows 10 --p95 1m --html out", "out", notRun},
}

// notRepeatable is the command whose earlier result stays, because its user completes that file.
const notRepeatable = "incident report"

// writersSetUp also covers the commands that write into a node's directory, and have no flag to replace a file.
const writersSetUp = `
ports A B
env RPP_DATA=a
mkdir a
cp users-file a/root.sealed
exit 2 rpp-node init --name a --listen 127.0.0.1:$A --passphrase-file pass
cmp a/root.sealed users-file
rm a/root.sealed
cp small.toml a/config.toml
exec rpp-node init --name a --listen 127.0.0.1:$A --passphrase-file pass
cmp a/config.toml small.toml
run a 'runs: API' rpp-node start --data a --devices 1 --threads 1
exec rpp-node circuits enable
exec rpp-node tokens create validator --tenant acme
setenv JOIN stdout
exec rpp-node join $JOIN --data me
exit 2 rpp-node join $JOIN --data me
exec rpp-node circuits sample mine
exec rpp-node submit mine --as me --retry --idempotency-key first
exec rpp-node jobs show first --as me
setenv JOB stdout '^([0-9a-f]{64})'
exec rpp-node witness sample --family pruning --variant block-16 --seed 1 -o block.bin
exec rpp-node incident contain --family uptime --since 1h --id drill
exec rpp-node cluster backup -o first.backup
cp users-file next.sealed
exit 2 rpp-node root replace a/root.sealed -o next.sealed --passphrase-file pass
cmp next.sealed users-file
rm next.sealed
exec rpp-node root replace a/root.sealed -o next.sealed --passphrase-file pass
mode 600 next.sealed
exit 2 rpp-node recover --drill --backup first.backup --root a/root.sealed --passphrase-file pass --data me --name d --listen 127.0.0.1:$B
exec rpp-node recover --drill --backup first.backup --root a/root.sealed --passphrase-file pass --data drill --name d --listen 127.0.0.1:$B
mode 600 a/root.sealed
mode 600 a/identity/node.key
mode 700 me
mode 700 drill
mode 600 me/identity/node.key
mode 600 drill/secrets/store.key
`

// writersEnd checks the files that look most like a command's own results.
const writersEnd = `
exec rpp-node circuits sample s --seed 2 --columns 4 --field babybear --hiding
exec rpp-node circuits sample s --seed 3 --log-rows 6
flip s.traces -1
exit 2 rpp-node circuits sample s
exit 2 rpp-node witness sample --family pruning --variant block-16 --seed 2 -o block.bin
exit 2 rpp-node prove mine -o block.bin
exit 2 rpp-node prove mine -o first.backup
exit 2 rpp-node prove mine -o next.sealed
exit 2 rpp-node cluster backup -o mine.proof
cp $VECTORS/instances/fib3.instance.json up.instance.json
exit 2 rpp-node prove block.bin --upstream-out up
stderr 'up.instance.json exists'

cp first.backup copy.backup
exit 2 rpp-node cluster backup --without-proofs -o first.backup
stderr 'has proofs that the new backup leaves out'
exit 2 rpp-node cluster backup --stale --data drill -o first.backup
stderr 'is a backup of another cluster'
cmp first.backup copy.backup
chmod 644 first.backup
exec rpp-node cluster backup -o first.backup
mode 600 first.backup
exec sh -c 'rpp-node cluster backup -o - >piped.backup'
mode 600 piped.backup
exec find . -name '*rpp-*.tmp'
! stdout .
`

// TestCommandsKeepUsersFiles runs every command that writes a file, with a user's file already in its place.
func TestCommandsKeepUsersFiles(t *testing.T) {
	testenv.FullOnly(t, "starts a node")
	script := writersSetUp
	for _, w := range writers {
		script += fmt.Sprintf("\n# %[1]s\ncp users-file %[2]s\nchmod 644 %[2]s\nexit 2 rpp-node %[1]s\nstderr 'add --overwrite'\ncmp %[2]s users-file\n", w.command, w.file)
		if w.mode == notRun {
			script += "rm " + w.file + "\n"
			continue
		}
		script += fmt.Sprintf("exec rpp-node %[1]s --overwrite\n! cmp %[2]s users-file\nmode %[3]s %[2]s\n", w.command, w.file, w.mode)
		if !strings.HasPrefix(w.command, notRepeatable) {
			script += fmt.Sprintf("exec rpp-node %s\n", w.command)
		}
	}
	// The umask belongs to the whole process, so a shell sets it for each command.
	script = regexp.MustCompile(`(?m)^(exec|exit 2|run a '.*') rpp-node `).ReplaceAllString(script+writersEnd, `$1 sh umask.sh rpp-node `)
	script += idFiles + "-- umask.sh --\numask 022\nexec \"$@\"\n-- users-file --\nthe only copy of something\n"
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "writers.txt"), []byte(script), 0o644); err != nil {
		t.Fatal(err)
	}
	runScripts(t, dir, scriptParams())
}

func TestEveryOutputIsInTheTable(t *testing.T) {
	parser, err := newParser(&commands{}, &cli.Env{}, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	covered := map[string]bool{}
	for _, w := range writers {
		ctx, err := parser.Parse(strings.Fields(w.command))
		if err != nil {
			t.Fatalf("%s: %v", w.command, err)
		}
		command := cli.CommandName(ctx.Selected())
		covered[command] = true
		for _, f := range ctx.Flags() {
			if f.Tag.Type == "output" && f.Target.String() == w.file {
				covered[command+" --"+f.Name] = true
			}
		}
	}
	for _, leaf := range parser.Model.Leaves(false) {
		command, values := cli.CommandName(leaf), slices.Concat(leaf.Positional, flagValues(leaf))
		if slices.ContainsFunc(values, func(v *kong.Value) bool { return v.Name == "overwrite" }) != covered[command] {
			t.Errorf("%s must either have --overwrite and be in the table of writers, or neither", command)
		}
		for _, v := range values {
			if v.Tag.Type == "output" && (!covered[command+" --"+v.Name] || fileio.Kinds[v.Tag.Get("replaces")] == nil) {
				t.Errorf(`%s --%s needs a row in the table of writers, and a tag "replaces" from fileio.Kinds`, command, v.Name)
			}
		}
	}
}

// writingCall matches the calls that create, replace or delete a file.
var writingCall = regexp.MustCompile(`\bos\.(WriteFile|Create|CreateTemp|MkdirTemp|CopyFS|Rename|Remove|RemoveAll|Truncate)\(|os\.O_CREATE|fileio\.Write|tempfile\.Replace\(|\.WriteAtomic\(`)

// writingSources lists, by package, the source files that have such calls. A command can write a file without marking a
// flag as an output, so add its command line to the table of writers before you add its file here.
var writingSources = map[string]string{
	"admin":      "audit_read root_sign",
	"backups":    "backup extract",
	"cli":        "profiles",
	"demo":       "plonky3", // into its temporary directory
	"errorpage":  "main",    // a generator
	"fileio":     "files",
	"help":       "man",
	"host":       "memory", // into /proc
	"incident":   "diag_profile evidence export",
	"keycmd":     "manifest",
	"offline":    "aggregate aggregate_items circuits circuits_sample interop prove prove_circuit witness",
	"planner":    "answer load measurement",
	"remembered": "dev identity", // into the program's own directory
	"serve":      "init overrides route",
	"jobs":       "aggregation_run proofs submit_bundle timeline",
	"validator":  "vrf",
	"votekey":    "file",    // into the identity's directory
	"webconsole": "console", // into its temporary directory
}

func TestEveryWritingSourceIsKnown(t *testing.T) {
	err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		name, isGo := strings.CutSuffix(filepath.Base(path), ".go")
		if err != nil || !isGo || strings.HasSuffix(name, "_test") || strings.HasPrefix(path, "testdata") {
			return err
		}
		source, err := os.ReadFile(path)
		if call := writingCall.Find(source); call != nil && !slices.Contains(strings.Fields(writingSources[filepath.Base(filepath.Dir(path))]), name) {
			t.Errorf("%s calls %s, but the test of written files does not know it", path, call)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
