//go:build unix

package testenv

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"
)

// A test program starts a shell with a background process, and is killed. All three hold the same pipe open.
func TestKilledTestLeavesNoProcess(t *testing.T) {
	const childVariable = "RPP_TEST_START_SHELL"
	if os.Getenv(childVariable) != "" {
		shell := Command(t, "sh", "-c", "sleep 120 & echo started; wait")
		shell.Stdout = os.Stdout
		t.Fatalf("the shell ended before the test was killed: %v", shell.Run())
	}
	if exec.Command(os.Args[0], "-test.run=^$").Run() != nil {
		SkipToStep(t, "make test") // A program in an emulator cannot start itself.
	}
	output, input, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer output.Close()
	test := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	test.Env = append(os.Environ(), childVariable+"=1")
	test.Stdout = input
	if err := test.Start(); err != nil {
		t.Fatal(err)
	}
	input.Close()
	if line, err := bufio.NewReader(output).ReadString('\n'); line != "started\n" {
		t.Fatalf("the test printed %q: %v", line, err)
	}

	test.Process.Kill()
	test.Wait()
	output.SetReadDeadline(time.Now().Add(time.Minute))
	if _, err := io.ReadAll(output); err != nil {
		t.Errorf("a process of the killed test is still running: %v", err)
	}
}

// A terminal stops a whole background group if one of its processes tries to read.
func TestStoppedGroupEndsWithItsTest(t *testing.T) {
	var group int
	t.Run("stops its group", func(t *testing.T) {
		group = ProcessGroup(t)
		if err := syscall.Kill(-group, syscall.SIGSTOP); err != nil {
			t.Fatal(err)
		}
	})
	if syscall.Kill(-group, 0) == nil {
		t.Error("the group has outlasted its test")
	}
}
