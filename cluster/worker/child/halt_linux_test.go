//go:build !portable

package child

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
)

func TestGPUProcessHaltsWhenItsWorkerDies(t *testing.T) {
	const workerVariable = "RPP_TEST_DYING_WORKER"
	if os.Getenv(workerVariable) != "" {
		r := newTestedGPU().slot(t)
		r.plant(t, "hang")
		task := small(t).task
		_, _ = r.Run(t.Context(), &task, func(string) {
			os.Stdout.WriteString(r.file)
			os.Exit(3)
		})
	}
	worker := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	worker.Env = append(os.Environ(), workerVariable+"=1", "TMPDIR="+t.TempDir())
	out, _ := worker.Output()
	r := &rig{file: string(out)}
	if !strings.HasSuffix(r.file, "plant") {
		t.Fatalf("the worker prints %q", out)
	}
	for deadline := time.Now().Add(time.Minute); !r.hasHalted(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the process has not halted")
		}
	}
}
