package gpus

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"rpp-node/cluster/worker/device"
	"rpp-node/prover/gpu"
	"rpp-node/prover/platform/testenv"
)

const insideVariable = "RPP_TEST_KEEP_GPU_BUSY"

// keepBusy repeats the known-answer test until a signal ends the process. It prints a line after the first round,
// which compiles the kernels.
func keepBusy(t *testing.T) {
	d, err := Open("cuda:0", nil)
	for err == nil {
		err = d.Check()
		fmt.Println("checked")
	}
	t.Fatal(err)
}

// The stand-in runs a launch only when the host waits for it, so its trace shows the work that was left in flight.
func TestSignalsLeaveNoWorkInFlight(t *testing.T) {
	if os.Getenv(insideVariable) != "" {
		keepBusy(t)
	}
	if !gpu.Built || os.Getenv("RPP_TEST_GPU") == "" {
		testenv.SkipToStep(t, "make gate-gpu")
	}
	standIn := testenv.CUDAStandIn(t)
	for s, ending := range map[syscall.Signal]string{device.HaltSignal: "exit status 1", syscall.SIGTERM: "signal: terminated"} {
		file := filepath.Join(t.TempDir(), "trace")
		c := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
		c.Env = append(os.Environ(), insideVariable+"=1", "LD_LIBRARY_PATH="+standIn, "TRACE="+file)
		out, err := c.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := c.Start(); err != nil {
			t.Fatal(err)
		}
		if line, err := bufio.NewReader(out).ReadString('\n'); line != "checked\n" {
			t.Fatalf("the process prints %q: %v", line, err)
		}
		count := func() (launched, ran int) {
			trace, _ := os.ReadFile(file)
			return strings.Count(string(trace), " launch "), strings.Count(string(trace), " ran ")
		}
		deadline := time.Now().Add(time.Minute)
		for launched, ran := count(); launched == ran; launched, ran = count() {
			if time.Sleep(time.Millisecond); time.Now().After(deadline) {
				t.Fatal("the process has no work in flight")
			}
		}
		if err := c.Process.Signal(s); err != nil {
			t.Fatal(err)
		}
		if err := c.Wait(); err == nil || err.Error() != ending {
			t.Errorf("%v: the process ends with %v, want %s", s, err, ending)
		}
		launched, ran := count()
		if launched != ran {
			t.Errorf("%v: %d of %d launches were in flight at the end", s, launched-ran, launched)
		}
		fmt.Printf("gpu-halt signal=%d launches=%d in_flight=%d\n", s, launched, launched-ran)
	}
}
