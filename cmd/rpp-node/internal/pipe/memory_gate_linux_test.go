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

	"golang.org/x/sys/unix"

	"rpp-node/cluster/test/poll"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
)

// TestEngineMemoryGate makes sixteen parallel calls to an engine process whose memory fits about two of them,
// and compares the peak of the engine and the shared traces with that limit.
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
	hiding := addSalts(newJobWith(log-1, 20, 0, 2, system.Hiding{RandomCodewords: 4}))
	must(engine.NewKey(hiding.sys, device.NewCPU(1))).Release() // This gives the system its preprocessed commitment.
	for name, jobs := range map[string][]*job{
		"wide":  {newJobWith(log, 160, 0, 2, plain)},
		"small": {newJobWith(13, 60, 0, 2, plain), newJobWith(14, 2, 0, 1, plain)},
		"mixed": {
			newJobWithKey(log, 8, 40, 0, 2, plain), newJobWithKey(log, 8, 128, 0, 2, plain), newJobWith(log+2, 2, 0, 1, plain),
			hiding,
		},
	} {
		limit := (engine.Dimensions{Sys: jobs[0].sys, Statement: jobs[0].st, Workers: 2}).Footprint(engine.Mode{}).Peak * 9 / 4
		for kind, start := range map[string]func(*testing.T, string, int64) *engineProcess{"variable": startLimited, "container": startInContainer} {
			t.Run(name+"/"+kind, func(t *testing.T) {
				t.Parallel() // each engine must stay idle for a while
				e := start(t, bin, limit)
				keys, peak := e.proveSixteen(jobs)
				if peak > limit {
					t.Errorf("the engine and the traces took %d MiB, but the limit is %d MiB", peak/mib, limit/mib)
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
	pid      int
	memories sync.Map // the keys are the shared memory files of the calls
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
	e := &engineProcess{client: client{t: t, control: control}, pid: cmd.Process.Pid}
	e.newMemory = func() *os.File {
		shared := os.NewFile(uintptr(must(unix.MemfdCreate("traces", unix.MFD_CLOEXEC))), "traces")
		e.memories.Store(shared, nil)
		return shared
	}
	return e
}

// usage is the memory of the engine and of all shared traces, whether or not the engine has mapped them.
func (e *engineProcess) usage() int64 {
	// Memory can pass from the traces to the engine between two readings, and must not count twice.
	before, private, after := e.sharedBytes(), e.status("RssAnon", "RssFile"), e.sharedBytes()
	return private + min(before, after)
}

func (e *engineProcess) sharedBytes() (total int64) {
	for shared := range e.memories.Range {
		if info, err := shared.(*os.File).Stat(); err == nil { // the file of a finished call is closed
			total += 512 * info.Sys().(*syscall.Stat_t).Blocks
		}
	}
	return total
}

func startLimited(t *testing.T, bin string, limit int64) *engineProcess {
	cmd := exec.Command(bin, "pipe")
	cmd.Env = append(cmd.Environ(), fmt.Sprint("RPP_MEMORY_LIMIT=", limit))
	return startProcess(t, cmd)
}

// startInContainer shows the engine the files of a cgroup in which other processes leave it the given memory.
// The kernel does not enforce that limit, so the peak shows any excess.
func startInContainer(t *testing.T, bin string, availableBytes int64) *engineProcess {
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
	must(0, os.Symlink(".", filepath.Join(dir, "unified")))
	must(0, os.WriteFile(filepath.Join(dir, "memory.max"), fmt.Append(nil, others+availableBytes), 0o600))
	// Each reader of memory.stat gets a FIFO of its own, so the usage is measured during the read, as in the kernel.
	stat := filepath.Join(dir, "memory.stat")
	renew := func() {
		must(0, unix.Mkfifo(stat+".next", 0o600))
		must(0, os.Rename(stat+".next", stat))
	}
	renew() // before the engine starts, which would otherwise find no usage at its first reading
	e := startProcess(t, inContainer(bin, "pipe"))
	var kernel sync.WaitGroup
	kernel.Go(func() {
		for t.Context().Err() == nil {
			fifo := must(os.OpenFile(stat, os.O_WRONLY, 0))
			renew()
			fmt.Fprintln(fifo, "anon", others+e.usage())
			fifo.Close()
		}
	})
	t.Cleanup(func() {
		lastReader := must(os.OpenFile(stat, os.O_RDWR, 0))
		kernel.Wait()
		lastReader.Close()
	})
	return e
}

// proveSixteen returns how often the engine has asked for preprocessed values, and the peak of the usage.
func (e *engineProcess) proveSixteen(jobs []*job) (keys int32, peak int64) {
	var asked, ended atomic.Int32
	for i := range 16 {
		go func() {
			defer ended.Add(1)
			if j := jobs[i%len(jobs)]; e.proveWith(j, j.requestWith(fields{deferred: 1, seed: seedA})).neededValues {
				asked.Add(1)
			}
		}()
	}
	for ; ended.Load() < 16; time.Sleep(5 * time.Millisecond) {
		peak = max(peak, e.usage())
	}
	return asked.Load(), max(peak, e.status("VmHWM"))
}

// status returns the sum of some sizes in the kernel's status of the process, in bytes.
func (e *engineProcess) status(names ...string) (total int64) {
	text := string(must(os.ReadFile(fmt.Sprintf("/proc/%d/status", e.pid))))
	for _, name := range names {
		_, rest, _ := strings.Cut(text, name+":")
		var kib int64
		must(fmt.Sscan(rest, &kib))
		total += kib << 10
	}
	return total
}
