package main

import (
	"errors"
	"fmt"
	"io"
	"math"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"syscall"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"rpp-node/cluster/node/local"
	"rpp-node/cmd/rpp-node/internal/serve"
)

// processTimeout ends the wait for the output or the end of a process that hangs.
const processTimeout = 10 * time.Minute

// process is a command that a script has started and that runs on.
type process struct {
	cmd  *exec.Cmd
	exit chan error
}

// processes of a script, by name.
type processes map[string]*process

type processesKey struct{}

func processesOf(ts *testscript.TestScript) processes { return ts.Value(processesKey{}).(processes) }

// groupVariable holds the ID of a script's testenv.ProcessGroup.
const groupVariable = "RPP_TEST_PROCESS_GROUP"

// joinScriptGroup makes this program end with the script that has started it. The program joins the group itself,
// because testscript has no option for that.
func joinScriptGroup() {
	group, err := strconv.Atoi(os.Getenv(groupVariable))
	if err != nil {
		return
	}
	os.Unsetenv(groupVariable) // A node gives each device a group of its own.
	if err := syscall.Setpgid(0, group); err != nil {
		panic("the script has ended: " + err.Error())
	}
}

// scriptRun starts a command and waits until its output, which goes to NAME.out and
// NAME.err, matches a pattern.
func scriptRun(ts *testscript.TestScript, neg bool, args []string) {
	synopsis(ts, !neg && len(args) >= 3, "run NAME PATTERN COMMAND...")
	name, pattern := args[0], regexp.MustCompile("(?m)"+args[1])
	path, err := exec.LookPath(args[2])
	ts.Check(err)
	cmd := exec.Command(path, args[3:]...)
	cmd.Dir = ts.Getenv("WORK")
	cmd.Env = scriptEnv(ts)
	cmd.Stdout, cmd.Stderr = createLog(ts, name+".out"), createLog(ts, name+".err")
	ts.Check(cmd.Start())
	p := &process{cmd: cmd, exit: make(chan error, 1)}
	go func() { p.exit <- cmd.Wait() }()
	processesOf(ts)[name] = p
	ts.Defer(func() {
		cmd.Process.Kill()
		select {
		case <-p.exit:
		case <-time.After(processTimeout):
		}
	})
	for end := time.Now().Add(hangTimeout(testOf(ts), processTimeout)); ; {
		select {
		case err := <-p.exit:
			p.exit <- err
			ts.Fatalf("%s ended (%v) before its output matched %q", name, err, args[1])
		case <-time.After(20 * time.Millisecond):
		}
		if pattern.MatchString(ts.ReadFile(name + ".out")) {
			return
		}
		if time.Now().After(end) {
			ts.Fatalf("the output of %s has never matched %q", name, args[1])
		}
	}
}

// createLog creates a file for the output of a process, and prints that output if the script fails. It replaces the
// file of an earlier process with the same name, whose output is still printed.
func createLog(ts *testscript.TestScript, name string) *os.File {
	ts.Check(os.RemoveAll(ts.MkAbs(name)))
	f, err := os.Create(ts.MkAbs(name))
	ts.Check(err)
	t := testOf(ts)
	ts.Defer(func() {
		defer f.Close()
		if t.Failed() {
			printLog(t, name, io.NewSectionReader(f, 0, math.MaxInt64))
		}
	})
	return f
}

// scriptEnv is the script's environment, as far as commands read it.
func scriptEnv(ts *testscript.TestScript) []string {
	env := []string{"TMPDIR=" + ts.Getenv("WORK")}
	for _, name := range []string{"PATH", "HOME", "RPP_IDENTITY", "RPP_API", "RPP_DATA", "RPP_HTTP", "RPP_AS", "RPP_REMEMBER", groupVariable} {
		if v := ts.Getenv(name); v != "" {
			env = append(env, name+"="+v)
		}
	}
	return env
}

var scriptSignals = map[string]syscall.Signal{"TERM": syscall.SIGTERM, "INT": syscall.SIGINT, "USR1": syscall.SIGUSR1, "KILL": syscall.SIGKILL, "HUP": syscall.SIGHUP}

// scriptSignal sends a signal and waits for the end. With a code, that must be the exit
// code.
func scriptSignal(ts *testscript.TestScript, neg bool, args []string) {
	synopsis(ts, !neg && (len(args) == 2 || len(args) == 3), "signal SIGNAL NAME [CODE]")
	p := processesOf(ts)[args[1]]
	if p == nil {
		ts.Fatalf("no process %s", args[1])
	}
	ts.Check(p.cmd.Process.Signal(scriptSignals[args[0]]))
	select {
	case err := <-p.exit:
		p.exit <- err
		got := 0
		var exit *exec.ExitError
		if errors.As(err, &exit) {
			got = exit.ExitCode()
		}
		if len(args) == 3 && strconv.Itoa(got) != args[2] {
			ts.Fatalf("%s: exit code %d, want %s", args[1], got, args[2])
		}
	case <-time.After(hangTimeout(testOf(ts), processTimeout)):
		ts.Fatalf("%s does not end after SIG%s", args[1], args[0])
	}
}

// scriptOutlive sends a signal that does not end the process.
func scriptOutlive(ts *testscript.TestScript, neg bool, args []string) {
	synopsis(ts, !neg && len(args) == 2, "outlive SIGNAL NAME")
	p := processesOf(ts)[args[1]]
	if p == nil {
		ts.Fatalf("no process %s", args[1])
	}
	ts.Check(p.cmd.Process.Signal(scriptSignals[args[0]]))
	select {
	case err := <-p.exit:
		p.exit <- err
		ts.Fatalf("%s ended by SIG%s: %v", args[1], args[0], err)
	case <-time.After(time.Second):
	}
}

// scriptPorts sets each variable to a port of loopback that is free, as are the two after
// it.
func scriptPorts(ts *testscript.TestScript, neg bool, args []string) {
	synopsis(ts, !neg && len(args) >= 1, "ports VARIABLE...")
	for _, name := range args {
		port := threePorts(ts.Defer)
		ts.Setenv(name, strconv.Itoa(port))
		ts.Setenv(name+"_HTTP", strconv.Itoa(port+serve.PortsBehind))
	}
}

// threePorts finds three free ports in a row, which are a test's own until it ends.
func threePorts(atEnd func(func())) int {
	l, claim, err := local.ClaimPorts()
	if err != nil {
		panic(err) // a machine without loopback
	}
	atEnd(func() { claim.Close() })
	return int(netip.MustParseAddrPort(l.API).Port())
}

// scriptToEnv sets a variable to what a file holds, without the last line's end.
func scriptToEnv(ts *testscript.TestScript, neg bool, args []string) {
	synopsis(ts, !neg && (len(args) == 2 || len(args) == 3), "setenv VARIABLE FILE [PATTERN]")
	text := ts.ReadFile(args[1])
	if len(args) == 3 {
		found := regexp.MustCompile(args[2]).FindStringSubmatch(text)
		if len(found) < 2 {
			ts.Fatalf("no match for %#q in %s", args[2], args[1])
		}
		text = found[1]
	}
	for len(text) > 0 && text[len(text)-1] == '\n' {
		text = text[:len(text)-1]
	}
	ts.Setenv(args[0], text)
}

// scriptMode checks the permissions of a file.
func scriptMode(ts *testscript.TestScript, neg bool, args []string) {
	synopsis(ts, !neg && len(args) == 2, "mode OCTAL FILE")
	info, err := os.Stat(filepath.Clean(ts.MkAbs(args[1])))
	ts.Check(err)
	if got := strconv.FormatUint(uint64(info.Mode().Perm()), 8); got != args[0] {
		ts.Fatalf("%s has mode %s, want %s", args[1], got, args[0])
	}
}

// scriptUntil repeats a command until its output matches a pattern.
func scriptUntil(ts *testscript.TestScript, neg bool, args []string) {
	synopsis(ts, !neg && len(args) >= 2, "until PATTERN COMMAND...")
	pattern := regexp.MustCompile("(?m)" + args[0])
	path, err := exec.LookPath(args[1])
	ts.Check(err)
	repeat(ts, func() error {
		cmd := exec.Command(path, args[2:]...)
		cmd.Dir, cmd.Env = ts.Getenv("WORK"), scriptEnv(ts)
		out, err := cmd.CombinedOutput()
		if err == nil && pattern.Match(out) {
			return nil
		}
		return fmt.Errorf("want %q, but the last result was: %v\n%s", args[0], err, out)
	})
}

// scriptAwait repeats a command until it has an exit code, and its stdout or stderr matches a pattern.
func scriptAwait(ts *testscript.TestScript, neg bool, args []string) {
	synopsis(ts, !neg && len(args) >= 3, "await CODE PATTERN COMMAND...")
	pattern := regexp.MustCompile("(?m)" + args[1])
	repeat(ts, func() error {
		code := strconv.Itoa(exitCodeOf(ts, args[2:]))
		if code == args[0] && pattern.MatchString(ts.ReadFile("stdout")+ts.ReadFile("stderr")) {
			return nil
		}
		return fmt.Errorf("want the exit code %s and %q, but the last exit code was %s", args[0], args[1], code)
	})
}

// repeat calls try until it succeeds. Each try starts a process, so the pauses grow with the wait.
func repeat(ts *testscript.TestScript, try func() error) {
	limit := hangTimeout(testOf(ts), processTimeout)
	for began := time.Now(); ; time.Sleep(100*time.Millisecond + min(time.Since(began)/4, 5*time.Second)) {
		err := try()
		if err == nil {
			return
		}
		if time.Since(began) > limit {
			ts.Fatalf("after %s: %v", limit.Round(time.Second), err)
		}
	}
}
