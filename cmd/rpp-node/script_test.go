package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/platform/testenv"
	"rpp-node/store/keydir"
)

func TestMain(m *testing.M) {
	remote.Stretch = 20 // A test that expects a timeout sets that timeout with a flag.
	testscript.Main(m, map[string]func(){"rpp-node": func() {
		leaveTerminal()
		joinScriptGroup()
		main()
	}})
}

// scriptTimeout ends a script that hangs.
const scriptTimeout = 40 * time.Minute

// TestScripts runs the scripts of testdata/script, each a use of the command line as an
// operator would type it. Beside testscript's own commands they have:
//
//	exit CODE COMMAND...         run a command, which must end with that exit code
//	json FILE PATH[=VALUE]...    FILE (or stdout) is one JSON value with these paths
//	edit FILE PATH=JSON          replace the value at a path of a JSON file
//	flip FILE OFFSET             flip a bit; a negative offset counts from the end
//	unwrap FILE OUT              the bare key that a file of the key directory holds
//	run NAME PATTERN COMMAND...  start a command; wait until NAME.out matches
//	until PATTERN COMMAND...     repeat a command until its output matches
//	await CODE PATTERN COMMAND... repeat a command until it has that exit code and its output matches, and keep that output
//	signal SIGNAL NAME [CODE]    send it a signal; it must end, with that exit code
//	outlive SIGNAL NAME          send it a signal; it must go on
//	ports VARIABLE...            free ports of loopback, the two after each free as well
//	setenv VARIABLE FILE [RE]    set a variable to what a file (or stdout) holds, or to RE's group in it
//	mode OCTAL FILE              FILE has these permissions
//	hiding NAME [KEY=NUMBER]...  write NAME.circuit, NAME.statement and NAME.traces of a hiding circuit
//	weaken FILE OUT [lookup]     copy a definition, and remove one round from its Poseidon2, or add an unsound lookup
//	pprof FILE TYPE [FUNCTION]   FILE is a profile with that sample type and function, and without the secret of 'hiding'
//	long                         skip the script as testenv.Long does
//	fullonly REASON              skip the rest of the script as testenv.FullOnly does
//
// A script must not depend on the machine's speed. A command with a short --timeout needs await, and a job that is
// submitted without a worker needs limits.wait_for_worker. A script that fails prints the output of each run.
//
// The condition [portable] holds on macOS, and with the build tag of that name.
func TestScripts(t *testing.T) {
	t.Parallel()
	runScripts(t, filepath.Join("testdata", "script"), scriptParams())
}

// runScripts runs the scripts of a folder in parallel. The deadline of each script counts from its own start.
func runScripts(t *testing.T, dir string, p testscript.Params) {
	files, err := filepath.Glob(filepath.Join(dir, "*.txt*"))
	if len(files) == 0 {
		t.Fatalf("%s has no scripts: %v", dir, err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), filepath.Ext(file)), func(t *testing.T) {
			t.Parallel()
			p := p
			p.Files, p.Deadline = []string{file}, time.Now().Add(hangTimeout(t, scriptTimeout))
			testscript.RunT(startedTest{t}, p)
		})
	}
}

// startedTest runs a script in the test itself, instead of in a subtest that would have to wait for its turn.
type startedTest struct{ *testing.T }

func (t startedTest) Run(_ string, script func(testscript.T)) { script(t) }
func (startedTest) Parallel()                                 {}
func (startedTest) Verbose() bool                             { return testing.Verbose() }

// scriptParams are those of all scripts, but for where they are.
func scriptParams() testscript.Params {
	return testscript.Params{
		RequireExplicitExec: true,
		RequireUniqueNames:  true,
		Condition: func(name string) (bool, error) {
			if name != "portable" {
				return false, fmt.Errorf("unknown condition %q", name)
			}
			return !testenv.Linux, nil
		},
		Setup: func(env *testscript.Env) error {
			root, err := filepath.Abs(filepath.Join("..", ".."))
			env.Setenv("VECTORS", filepath.Join(root, "prover", "testdata", "vectors", "batch2"))
			env.Setenv("CIRCUITS", filepath.Join(root, "prover", "definition", "testdata"))
			env.Setenv("GOLDILOCKS", filepath.Join(root, "prover", "usercircuit", "testdata"))
			env.Setenv("SUPERSEDED", filepath.Join(root, "cmd", "rpp-node", "testdata", "superseded"))
			env.Setenv("AGGREGATES", filepath.Join(root, "prover", "aggregate", "testdata"))
			env.Setenv("DOCS", filepath.Join(root, "docs"))
			env.Setenv("GOGC", os.Getenv("GOGC")) // as the child processes of other tests inherit it
			env.Setenv(testenv.RecordVariable, os.Getenv(testenv.RecordVariable))
			t := env.T().(startedTest).T
			env.Setenv(groupVariable, strconv.Itoa(testenv.ProcessGroup(t)))
			env.Values[testKey{}] = t
			env.Values[processesKey{}] = processes{}
			return err
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exit": scriptExit, "json": scriptJSON, "edit": scriptEdit, "flip": scriptFlip, "unwrap": scriptUnwrap,
			"run": scriptRun, "until": scriptUntil, "await": scriptAwait,
			"signal": scriptSignal, "outlive": scriptOutlive, "ports": scriptPorts, "setenv": scriptToEnv, "mode": scriptMode,
			"hiding": scriptHiding, "weaken": scriptWeaken, "pprof": scriptPprof, "long": scriptLong, "fullonly": scriptFullOnly,
		},
	}
}

func synopsis(ts *testscript.TestScript, ok bool, text string) {
	if !ok {
		ts.Fatalf("usage: %s", text)
	}
}

// testKey finds the test of a script among the script's values.
type testKey struct{}

func testOf(ts *testscript.TestScript) *testing.T { return ts.Value(testKey{}).(*testing.T) }

func scriptLong(ts *testscript.TestScript, neg bool, args []string) {
	synopsis(ts, !neg && len(args) == 0, "long")
	testenv.Long(testOf(ts))
}

func scriptFullOnly(ts *testscript.TestScript, neg bool, args []string) {
	synopsis(ts, !neg && len(args) == 1, "fullonly REASON")
	testenv.FullOnly(testOf(ts), args[0])
}

func scriptExit(ts *testscript.TestScript, neg bool, args []string) {
	synopsis(ts, !neg && len(args) >= 2, "exit CODE COMMAND...")
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	if got := exitCodeOf(ts, args[1:]); got != want {
		ts.Fatalf("exit code %d, want %d", got, want)
	}
}

// exitCodeOf runs a command, whose output becomes the script's stdout and stderr.
func exitCodeOf(ts *testscript.TestScript, command []string) int {
	err := ts.Exec(command[0], command[1:]...)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return exit.ExitCode()
	}
	ts.Check(err)
	return 0
}

func scriptFlip(ts *testscript.TestScript, neg bool, args []string) {
	synopsis(ts, !neg && len(args) == 2, "flip FILE OFFSET")
	offset, err := strconv.Atoi(args[1])
	ts.Check(err)
	b := []byte(ts.ReadFile(args[0]))
	if offset < 0 {
		offset += len(b)
	}
	if offset < 0 || offset >= len(b) {
		ts.Fatalf("offset %s is outside %d bytes", args[1], len(b))
	}
	b[offset] ^= 1
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), b, 0o644))
}

func scriptUnwrap(ts *testscript.TestScript, neg bool, args []string) {
	synopsis(ts, !neg && len(args) == 2, "unwrap FILE OUT")
	e, err := keydir.Unwrap([]byte(ts.ReadFile(args[0])))
	ts.Check(err)
	ts.Check(os.WriteFile(ts.MkAbs(args[1]), e.Blob, 0o644))
}
