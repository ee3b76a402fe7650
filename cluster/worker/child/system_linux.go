//go:build !portable

package child

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"rpp-node/cluster/process/rusage"
)

// EnforcesMemory says whether the system keeps a device's process within Options.MemoryBytes.
const EnforcesMemory = true

// sysProcAttr puts a child into its own process group, and has the kernel kill the child when the worker dies.
// Strictly, the signal is sent when the thread that started the child exits, but Go's threads normally live as long as
// the program.
func sysProcAttr() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// dataLimit returns the highest RLIMIT_DATA that a device's process can get.
func dataLimit() int64 {
	_, hard := rusage.Limit(unix.RLIMIT_DATA)
	return hard
}

// limitMemory sets the RLIMIT_DATA of a process to Options.MemoryBytes plus the memory that a process maps without
// using it, but at most to the inherited hard limit. A GPU process, or a process without MemoryBytes, gets that hard
// limit.
func limitMemory(pid int, o Options) error {
	bytes := dataLimit()
	if o.MemoryBytes > 0 && o.ProofPeakBytesMax == 0 { // ProofPeakBytesMax is 0 for a CPU device.
		bytes = min(bytes, o.MemoryBytes+o.MemoryBytes/reservedDivisor+fixedOverheadBytes(o.Threads))
	}
	data := unix.Rlimit{Cur: uint64(bytes), Max: uint64(bytes)}
	if bytes == rusage.Unlimited {
		if soft, _ := rusage.Limit(unix.RLIMIT_DATA); soft == bytes { // The process has inherited no limit.
			return nil
		}
		data = unix.Rlimit{Cur: unix.RLIM_INFINITY, Max: unix.RLIM_INFINITY}
	}
	if err := unix.Prlimit(pid, unix.RLIMIT_DATA, &data, nil); err != nil {
		return fmt.Errorf("child: limiting memory: %w", err)
	}
	return nil
}

// setPriority lowers the priority of every thread of a process. Linux keeps a priority for each thread, and the
// process may start threads meanwhile. A new thread inherits the priority of its creator, so the work is done when a
// pass over the threads finds no new thread.
func setPriority(pid, nice int) {
	seen := map[int]bool{}
	for foundNew := true; foundNew; {
		foundNew = false
		for _, id := range threadIDs(pid) {
			if seen[id] {
				continue
			}
			seen[id], foundNew = true, true
			lowerPriority(id, nice)
		}
	}
}

// threadIDs lists the threads of a process; the first thread may appear twice. If /proc hides the process, the list has
// only the first thread.
func threadIDs(pid int) []int {
	ids := []int{pid}
	entries, _ := os.ReadDir(filepath.Join("/proc", strconv.Itoa(pid), "task"))
	for _, e := range entries {
		if id, err := strconv.Atoi(e.Name()); err == nil {
			ids = append(ids, id)
		}
	}
	return ids
}

// pipeBytes is a pipe capacity that holds a typical proof file or witness, so that the writer need not wait for the
// reader.
const pipeBytes = 1 << 20

// enlargePipe sets the capacity of a pipe to pipeBytes, if the system allows that.
func enlargePipe(f *os.File) {
	if c, err := f.SyscallConn(); err == nil {
		c.Control(func(fd uintptr) { unix.FcntlInt(fd, unix.F_SETPIPE_SZ, pipeBytes) })
	}
}

// oomKillCount returns the number of processes that the kernel's out-of-memory killer has killed on the whole machine.
func oomKillCount() uint64 { return readCounter("/proc/vmstat", "oom_kill") }

// readCounter returns the named value from a file of "name value" lines, or 0 if the file or the name is missing.
func readCounter(file, name string) uint64 {
	b, err := os.ReadFile(file)
	if err != nil {
		return 0
	}
	for line := range bytes.Lines(b) {
		if f := bytes.Fields(line); len(f) == 2 && string(f[0]) == name {
			n, _ := strconv.ParseUint(string(f[1]), 10, 64)
			return n
		}
	}
	return 0
}

// residentBytes returns the resident memory of a process, or 0 if the process has exited or /proc hides it.
func residentBytes(pid int) int64 {
	b, err := rusage.ReadProc(filepath.Join("/proc", strconv.Itoa(pid), "statm"))
	if f := bytes.Fields(b); err == nil && len(f) > 1 {
		pages, _ := strconv.ParseInt(string(f[1]), 10, 64)
		return pages * int64(os.Getpagesize())
	}
	return 0
}

// cpuTimeOf returns the CPU time of a running process, or 0.
func cpuTimeOf(pid int) time.Duration {
	// As in clock_getcpuclockid(3), the clock's ID is the complement of the PID above three bits for the kind of clock.
	const processClock = 2 // the kernel's CPUCLOCK_SCHED
	var t unix.Timespec
	if unix.ClockGettime(int32(^pid<<3|processClock), &t) != nil {
		return 0
	}
	return time.Duration(t.Nano())
}
