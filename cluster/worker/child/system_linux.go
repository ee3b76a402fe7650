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

	"rpp-node/cluster/worker/rusage"
)

// EnforcesMemory says whether the system keeps a device's process within Options.MemoryBytes.
const EnforcesMemory = true

// sysProcAttr has a process in a group of its own, which dies with the thread that started
// it; Go's threads live as long as the program.
func sysProcAttr() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// dataLimit returns the highest RLIMIT_DATA that a device's process can get.
func dataLimit() int64 {
	_, hard := rusage.Limit(unix.RLIMIT_DATA)
	return hard
}

// limitMemory bounds a process's memory.
func limitMemory(pid int, o Options) error {
	bytes := dataLimit()
	if o.MemoryBytes > 0 && o.GPUBytes == 0 {
		bytes = min(bytes, o.MemoryBytes+o.MemoryBytes/reservedDivisor+fixedOverheadBytes(o.Threads))
	}
	data := unix.Rlimit{Cur: uint64(bytes), Max: uint64(bytes)}
	if bytes == rusage.Unlimited {
		if soft, _ := rusage.Limit(unix.RLIMIT_DATA); soft == bytes {
			return nil
		}
		data = unix.Rlimit{Cur: unix.RLIM_INFINITY, Max: unix.RLIM_INFINITY}
	}
	if err := unix.Prlimit(pid, unix.RLIMIT_DATA, &data, nil); err != nil {
		return fmt.Errorf("child: limiting memory: %w", err)
	}
	return nil
}

// setPriorityAndAffinity gives every thread of a process a low priority and the processors it may use. New
// threads inherit both from the one that starts them, so the work is done when a pass
// finds no thread that an earlier one has not seen.
func setPriorityAndAffinity(pid int, o Options) error {
	set := unix.CPUSet{}
	for _, c := range o.CPUs {
		set.Set(c)
	}
	seen := map[int]bool{}
	for foundNew := true; foundNew; {
		foundNew = false
		for _, id := range threadIDs(pid) {
			if seen[id] {
				continue
			}
			seen[id], foundNew = true, true
			lowerPriority(id, o.Nice)
			if len(o.CPUs) > 0 {
				if err := unix.SchedSetaffinity(id, &set); err != nil && err != unix.ESRCH {
					return fmt.Errorf("child: CPUs %v: %w", o.CPUs, err)
				}
			}
		}
	}
	return nil
}

// threadIDs lists the threads of a process. If /proc hides the process, the list has only its first thread.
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

// pipeBytes holds a usual proof file or witness, so that no side waits for the other to read.
const pipeBytes = 1 << 20

// enlargePipe makes a pipe larger, if the system lets it.
func enlargePipe(f *os.File) {
	if c, err := f.SyscallConn(); err == nil {
		c.Control(func(fd uintptr) { unix.FcntlInt(fd, unix.F_SETPIPE_SZ, pipeBytes) })
	}
}

// oomKillCount counts the processes that the system has killed for their memory.
func oomKillCount() uint64 { return readCounter("/proc/vmstat", "oom_kill") }

// readCounter reads a figure of a file with a name and a figure a line, 0 if it is not there.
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

// residentBytes is what a process has in memory, 0 if it has ended.
func residentBytes(pid int) int64 {
	b, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "statm"))
	if f := bytes.Fields(b); err == nil && len(f) > 1 {
		pages, _ := strconv.ParseInt(string(f[1]), 10, 64)
		return pages * int64(os.Getpagesize())
	}
	return 0
}

// cpuTimeOf returns the CPU time of a running process, or 0.
func cpuTimeOf(pid int) time.Duration {
	const processClock = 2 // the kernel's CPUCLOCK_SCHED, as clock_getcpuclockid(3) encodes it
	var t unix.Timespec
	if unix.ClockGettime(int32(^pid<<3|processClock), &t) != nil {
		return 0
	}
	return time.Duration(t.Nano())
}
