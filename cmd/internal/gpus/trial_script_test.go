//go:build linux

package gpus

import (
	"bufio"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"rpp-node/prover/platform/testenv"
)

// leavingProgram stands in for rpp-node. Two of its commands start a process that ignores SIGTERM. The first command then
// exits, and the second hangs. All processes inherit descriptor 3, so that pipe ends only when they all have exited.
const leavingProgram = `#!/usr/bin/env bash
case "$1 ${2:-}" in
  'gpu list') (trap '' TERM; exec sleep 90) & ;;
  'gpu check') (trap '' TERM; echo hanging >&3; exec sleep 90) & wait ;;
esac
`

func TestInterruptedTrialLeavesOnlyItsReport(t *testing.T) {
	check := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	folder, dir := t.TempDir(), t.TempDir()
	script, err := os.ReadFile(repository + "scripts/try_gpu.sh")
	check(err)
	check(os.WriteFile(filepath.Join(folder, "try_gpu.sh"), script, 0o600))
	check(os.WriteFile(filepath.Join(folder, "rpp-node"), []byte(leavingProgram), 0o700))
	alive, inherited, err := os.Pipe()
	check(err)
	defer alive.Close()
	check(alive.SetReadDeadline(time.Now().Add(time.Minute)))

	c := testenv.Command(t, "bash", filepath.Join(folder, "try_gpu.sh"))
	c.Dir, c.ExtraFiles = dir, []*os.File{inherited}
	c.Env = append(os.Environ(), "TMPDIR="+dir, "SCALE=1", "CIRCUIT=")
	check(c.Start())
	check(inherited.Close())
	_, err = bufio.NewReader(alive).ReadString('\n')
	check(err)
	check(c.Process.Signal(syscall.SIGTERM))
	if _, err := io.ReadAll(alive); err != nil {
		t.Fatalf("a process of the interrupted script still runs: %v", err)
	}
	if err := c.Wait(); c.ProcessState.ExitCode() != 1 {
		t.Errorf("the script ends with %v, want exit code 1", err)
	}
	report, err := os.ReadFile(filepath.Join(dir, "gpu-report.txt"))
	check(err)
	wantLines(t, string(report), `^== cards: ok`, `^try_gpu missing=\d+: answers times `)
	if left, _ := os.ReadDir(dir); len(left) != 1 {
		t.Errorf("the script has left %v", left)
	}
}

// A worker that has died answers with no count, which the script reads as 0.
func TestTrialNeedsFurtherGPUTasks(t *testing.T) {
	const program = `eval "$(sed -n '/^await_gpu_tasks()/,/^}/p' "$0")"
sleep() { :; }
gpu_tasks() { echo "$TASKS"; }
await_gpu_tasks 5`
	for tasks, passes := range map[string]bool{"0": false, "5": false, "6": true} {
		c := testenv.Command(t, "bash", "-c", program, repository+"scripts/try_gpu_cluster.sh")
		c.Env = append(os.Environ(), "TASKS="+tasks)
		if out, err := c.CombinedOutput(); (err == nil) != passes {
			t.Errorf("with 5 tasks before and %s after, the result is %v: %s", tasks, err, out)
		}
	}
}
