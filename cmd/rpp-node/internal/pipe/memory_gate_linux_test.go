package pipe

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"rpp-node/cluster/test/poll"
	"rpp-node/prover/proving"
	"rpp-node/prover/system"
	"rpp-node/prover/testenv"
)

// TestEngineMemoryGate makes sixteen parallel calls to an engine process whose memory fits about two of them,
// and compares the peak that the kernel has measured with that limit.
func TestEngineMemoryGate(t *testing.T) {
	testenv.Gate(t, "gate-memory")
	bin := filepath.Join(t.TempDir(), "rpp-node")
	if out, err := exec.Command("go", "build", "-o", bin, "../..").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	log, plain := 14, system.Hiding{}
	if testenv.FullSize(t) {
		log = 16
	}
	for name, jobs := range map[string][]*job{
		"wide": {newJobWith(log, 160, 0, 2, plain)},
		"mixed": {
			newJobWithKey(log, 8, 40, 0, 2, plain), newJobWithKey(log, 8, 128, 0, 2, plain), newJobWith(log+2, 2, 0, 1, plain),
			newJobWith(log-1, 20, 0, 2, system.Hiding{RandomCodewords: 4}),
		},
	} {
		limit := proving.CustomFootprint(jobs[0].sys, jobs[0].st, 2, false).Peak * 9 / 4
		for kind, start := range map[string]func(*testing.T, string, int64) *engineProcess{"variable": startLimited, "container": startInContainer} {
			t.Run(name+"/"+kind, func(t *testing.T) {
				e := start(t, bin, limit)
				keys, peak := e.proveSixteen(jobs), e.status("VmHWM")
				if peak > limit {
					t.Errorf("the engine took %d MiB, but the limit is %d MiB", peak/mib, limit/mib)
				}
				poll.True(t, "the idle engine returns its memory", func() bool { return e.status("RssAnon") < 16*mib })
				fmt.Printf("engine-memory circuits=%s kind=%s limit=%dMiB peak=%dMiB idle=%dMiB keys=%d\n",
					name, kind, limit/mib, peak/mib, e.status("VmRSS")/mib, keys)
			})
		}
	}
}

type engineProcess struct {
	client
	pid int
}

func startProcess(t *testing.T, cmd *exec.Cmd) *engineProcess {
	control, theirs := socketPair()
	cmd.Stdin, cmd.Stderr, cmd.Env = theirs, os.Stderr, append(cmd.Environ(), "GOGC=")
	must(0, cmd.Start())
	theirs.Close()
	t.Cleanup(func() {
		control.Close()
		must(0, cmd.Wait())
	})
	must(io.ReadFull(control, make([]byte, 9)))
	return &engineProcess{client{t: t, control: control, version: version2}, cmd.Process.Pid}
}

func startLimited(t *testing.T, bin string, limit int64) *engineProcess {
	t.Setenv("RPP_MEMORY_LIMIT", fmt.Sprint(limit))
	return startProcess(t, exec.Command(bin, "pipe"))
}

// startInContainer shows the engine the files of a cgroup in which other processes leave it the given room.
// The kernel does not enforce that limit, so the peak shows any excess.
func startInContainer(t *testing.T, bin string, room int64) *engineProcess {
	const others = 1 << 30
	dir := t.TempDir()
	inContainer := func(command ...string) *exec.Cmd {
		cmd := exec.Command("sh", append([]string{"-c", `mount --bind "$0" /sys/fs/cgroup && exec "$@"`, dir}, command...)...)
		cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}
		return cmd
	}
	if err := inContainer("true").Run(); err != nil {
		testenv.SkipMissing(t, "a mount namespace, which needs root: %v", err)
	}
	write := func(name, text string) {
		must(0, os.WriteFile(filepath.Join(dir, "next"), []byte(text), 0o600))
		must(0, os.Rename(filepath.Join(dir, "next"), filepath.Join(dir, name)))
	}
	must(0, os.Symlink(".", filepath.Join(dir, "unified")))
	write("memory.max", fmt.Sprint(others+room))
	e := startProcess(t, inContainer(bin, "pipe"))
	account := func() { write("memory.stat", fmt.Sprintln("anon", others+e.status("VmRSS"))) }
	account()
	var kernel sync.WaitGroup
	kernel.Go(func() {
		for ; t.Context().Err() == nil; time.Sleep(5 * time.Millisecond) {
			account()
		}
	})
	t.Cleanup(kernel.Wait)
	return e
}

// proveSixteen returns how often the engine has asked for preprocessed values.
func (e *engineProcess) proveSixteen(jobs []*job) int32 {
	var calls sync.WaitGroup
	var asked atomic.Int32
	for i := range 16 {
		calls.Go(func() {
			if j := jobs[i%len(jobs)]; e.proveWith(j, withSeed(j.request(actionProve), seedA)).neededValues {
				asked.Add(1)
			}
		})
	}
	calls.Wait()
	return asked.Load()
}

// status returns a size from the kernel's status of the process, in bytes.
func (e *engineProcess) status(name string) int64 {
	_, rest, _ := strings.Cut(string(must(os.ReadFile(fmt.Sprintf("/proc/%d/status", e.pid)))), name+":")
	var kib int64
	must(fmt.Sscan(rest, &kib))
	return kib << 10
}
