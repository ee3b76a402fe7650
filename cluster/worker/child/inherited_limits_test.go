package child

import (
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"rpp-node/cluster/worker/device"
	"rpp-node/prover/platform/testenv"
)

// inShell runs a body in a new test process, which a shell starts after the given words.
func inShell(t *testing.T, words string, body func(t *testing.T)) {
	t.Helper()
	const variable = "RPP_TEST_SHELL"
	if inside := os.Getenv(variable); inside != "" {
		if inside == words {
			body(t)
		}
		return
	}
	cmd := exec.Command("bash", "-ec", words+` "$@"`, "bash", os.Args[0], "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), variable+"="+words)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%s: %v\n%s", words, err, out)
	}
}

// wantNice checks that a process or thread has the nice value of this process plus an increment.
func wantNice(t *testing.T, id, increment int) {
	t.Helper()
	own, _ := niceOf(os.Getpid())
	if got, err := niceOf(id); err != nil || got != min(own+increment, 19) {
		t.Errorf("the nice value is %d (%v), and the worker's is %d", got, err, own)
	}
}

func TestPriorityIsBelowTheWorkers(t *testing.T) {
	for _, words := range []string{"exec nice -n 6", "exec nice -n 19"} {
		inShell(t, words, func(t *testing.T) {
			if own, _ := niceOf(os.Getpid()); own < 6 {
				t.Fatalf("the worker has the nice value %d", own)
			}
			pid := open(t, nil).PID()
			wantNice(t, pid, DefaultNice)
			if group, err := syscall.Getpgid(pid); err != nil || group != pid {
				t.Errorf("group %d, %v, want its own, %d", group, err, pid)
			}
		})
	}
}

// underRaceDetector is set in a build with -race.
var underRaceDetector bool

func TestDeviceFitsUnderHardLimits(t *testing.T) {
	testenv.NeedLinux(t, "limits on memory")
	if underRaceDetector { // The detector's shadow memory counts against the limits, and no real device has it.
		testenv.SkipToStep(t, "make test")
	}
	for _, limit := range []string{"-d 1000000", "-v 2500000"} {
		inShell(t, "ulimit "+limit+"; exec", func(t *testing.T) {
			if got, err := FitMemory(100<<20, 1); got != 100<<20 || err != nil {
				t.Errorf("a small device gets %d bytes (%v)", got, err)
			}
			if _, err := FitMemory(0, 200); err == nil || !strings.Contains(err.Error(), "ulimit "+limit[:2]) {
				t.Errorf("a device whose stacks exceed the limit: %v", err)
			}
			fitted, err := FitMemory(64<<30, 1)
			if unbounded, _ := FitMemory(0, 1); err != nil || fitted < 512<<20 || fitted != unbounded {
				t.Fatalf("a large device gets %d bytes (%v), and an unbounded device %d", fitted, err, unbounded)
			}
			j := small(t)
			r := open(t, func(o *Options) { o.MemoryBytes = 64 << 30 })
			r.plant(t, fmt.Sprint("map ", fitted))
			r.proves(t, j)
			r.plant(t, "mappings")
			if e := r.fails(t, j, device.OutOfMemory); strings.Count(e.Reason, "ulimit "+limit[:2]) != 1 {
				t.Errorf("the reason does not name the limit once: %s", e.Reason)
			}
		})
	}
}

func TestFailedStartNamesTheLimit(t *testing.T) {
	inShell(t, "ulimit -n 32; exec", func(t *testing.T) {
		for err := error(nil); err == nil; {
			_, err = syscall.Dup(0)
		}
		_, err := Open(t.Context(), Options{Command: []string{os.Args[0]}, Log: slog.New(slog.DiscardHandler), Now: time.Now})
		if err == nil || !strings.Contains(err.Error(), "32 open files (ulimit -n)") {
			t.Errorf("the error is %v", err)
		}
	})
}

func TestProcessIsReplacedBeforeItsCPULimit(t *testing.T) {
	inShell(t, "ulimit -t 1000; exec", func(t *testing.T) {
		j, r := small(t), open(t, nil)
		first := r.PID()
		if r.proves(t, j); r.PID() != first {
			t.Fatal("a new process is replaced")
		}
		r.current.reportedCPU = 500 * time.Second
		if r.proves(t, j); r.PID() == first {
			t.Error("the process stays until the system kills it")
		}
	})
}
