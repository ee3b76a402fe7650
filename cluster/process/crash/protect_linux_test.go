package crash

import (
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	_ "rpp-node/prover/platform/testenv" // removes the variables of a real cluster
)

// childVariable names the fault that makes the test binary crash.
const childVariable = "CRASH_TEST_FAULT"

var cell = 0x5ec4e75a

var faults = map[string]struct {
	cause string
	do    func()
}{
	"abort":     {"SIGABRT: abort", raise(unix.SIGABRT)},
	"quit":      {"SIGQUIT: quit", raise(unix.SIGQUIT)},
	"segv":      {"SIGSEGV: segmentation violation", raise(unix.SIGSEGV)},
	"illegal":   {"SIGILL: illegal instruction", raise(unix.SIGILL)},
	"bus":       {"[signal SIGBUS: bus error", readPastFile},
	"index":     {"panic: runtime error: index out of range [?] with length ?", indexByCell},
	"value":     {"panic: cell ?", func() { panic(fmt.Errorf("cell %d\n%[1]x", cell)) }},
	"nested":    {"\tpanic: ?", func() { defer func() { panic(cell) }(); indexByCell() }},
	"fatal":     {"fatal error: sync: unlock of unlocked mutex", new(sync.Mutex).Unlock},
	"recursion": {"fatal error: stack overflow", func() { debug.SetMaxStack(1 << 16); recurse() }},
	"http":      {"index out of range [?]", panicInHandler},
}

func TestMain(m *testing.M) {
	name := os.Getenv(childVariable)
	if name == "" {
		os.Exit(m.Run())
	}
	var limit unix.Rlimit
	_ = unix.Getrlimit(unix.RLIMIT_CORE, &limit)
	_ = unix.Setrlimit(unix.RLIMIT_CORE, &unix.Rlimit{Cur: limit.Max, Max: limit.Max})
	Protect()
	if fault, ok := faults[name]; ok {
		holdCell(cell, fault.do)
		return
	}
	runtime.GC()
	before, _ := unix.PrctlRetInt(unix.PR_GET_DUMPABLE, 0, 0, 0, 0)
	println("fatal error: simulated")
	after, _ := unix.PrctlRetInt(unix.PR_GET_DUMPABLE, 0, 0, 0, 0)
	_ = unix.Getrlimit(unix.RLIMIT_CORE, &limit)
	fmt.Fprintln(os.Stderr, "dumpable", before, "then", after, "limited", limit.Max <= 1)
}

//go:noinline
func holdCell(value int, do func()) int {
	do()
	return value
}

func raise(s syscall.Signal) func() {
	return func() {
		runtime.LockOSThread()
		_ = unix.Tgkill(os.Getpid(), unix.Gettid(), s)
	}
}

func indexByCell() { _ = os.Args[cell] }

func recurse() { holdCell(cell, recurse) }

func readPastFile() {
	empty, _ := unix.MemfdCreate("empty", 0)
	mapped, _ := unix.Mmap(empty, 0, 1, unix.PROT_READ, unix.MAP_SHARED)
	cell += int(mapped[0])
}

func panicInHandler() {
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { holdCell(cell, indexByCell) }))
	s.Config.ErrorLog = ServerLog(slog.Default(), slog.LevelError)
	s.Start()
	defer s.Close()
	if resp, err := s.Client().Get(s.URL); err == nil {
		_, _ = io.Copy(os.Stderr, resp.Body)
	}
}

func runChild(t *testing.T, env ...string) string {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self)
	cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), env...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil || cmd.ProcessState.Sys().(syscall.WaitStatus).CoreDump() {
		t.Fatal(err)
	}
	return string(out)
}

func TestReportsShowCauseAndPlaceButNoValue(t *testing.T) {
	place := regexp.MustCompile(`crash\.holdCell\(\.\.\.\)\n\t\S+/protect_linux_test\.go:\d+\n`)
	value := regexp.MustCompile(fmt.Sprintf(`\b0x|%x|%[1]d`, cell))
	for name, fault := range faults {
		for _, level := range []string{"none", "single", "all", "system", "crash"} {
			t.Run(name+"/"+level, func(t *testing.T) {
				report := runChild(t, childVariable+"="+name, "GOTRACEBACK="+level)
				if value.MatchString(report) || !strings.Contains(report, fault.cause) || level != "none" && !place.MatchString(report) {
					t.Errorf("want %q and the frame of holdCell without values, got:\n%s", fault.cause, report)
				}
			})
		}
	}
}

func TestOrdinaryOutputPassesAndACrashClearsDumpable(t *testing.T) {
	out := runChild(t, childVariable+"=none", "GODEBUG=gctrace=1")
	if !regexp.MustCompile(`gc \d+ @.*\(forced\)`).MatchString(out) || !strings.Contains(out, "dumpable 1 then 0 limited true") {
		t.Errorf("the child printed:\n%s", out)
	}
}
