package secrecy

import (
	"io"
	"os"
	"os/exec"
	"syscall"
	"testing"

	_ "rpp-node/prover/platform/testenv" // removes the variables of a real cluster
)

func TestQuitPrintsNoStackTrace(t *testing.T) {
	const child = "SECRECY_TEST_CHILD"
	if os.Getenv(child) != "" {
		SilenceDumpSignals()
		if err := syscall.Kill(os.Getpid(), syscall.SIGQUIT); err != nil {
			t.Fatal(err)
		}
		_, _ = io.Copy(io.Discard, os.Stdin) // the parent keeps it open
	}
	cmd := exec.Command(os.Args[0], "-test.run=^TestQuitPrintsNoStackTrace$")
	cmd.Env = append(os.Environ(), child+"=1")
	if _, err := cmd.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	if out, _ := cmd.CombinedOutput(); len(out) > 0 || cmd.ProcessState.ExitCode() != 131 {
		t.Errorf("the child printed %q and ended with %v, want no output and status 131", out, cmd.ProcessState)
	}
}
