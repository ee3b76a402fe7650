//go:build unix

package testenv

import (
	"os/exec"
	"syscall"
	"testing"
)

// groupLeader kills its process group when its standard input ends. It ignores the SIGHUP that an orphaned group
// gets if one of its processes is stopped.
const groupLeader = `trap '' HUP; read -r _; kill -s KILL 0`

// ProcessGroup returns the ID of a new process group, which is killed when the test ends. That also happens if the
// test program times out, panics or is killed, when no cleanup function runs.
func ProcessGroup(tb testing.TB) int {
	tb.Helper()
	leader := exec.Command("/bin/sh", "-c", groupLeader)
	leader.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	input, err := leader.StdinPipe()
	if err != nil {
		tb.Fatal(err)
	}
	if err := leader.Start(); err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() {
		_ = syscall.Kill(-leader.Process.Pid, syscall.SIGKILL) // A stopped leader would not notice the end of its input.
		input.Close()
		_ = leader.Wait() // The error is the signal.
	})
	return leader.Process.Pid
}

// Command is like [exec.Command], but the program and its children run in a [ProcessGroup].
func Command(tb testing.TB, name string, args ...string) *exec.Cmd {
	tb.Helper()
	cmd := exec.Command(name, args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: ProcessGroup(tb)}
	return cmd
}
