package child

import (
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"rpp-node/cluster/process/rusage"
)

// A device proves in a child process of the worker. That process inherits the priority and the resource limits (ulimit)
// of the shell that started the worker. This file adapts the process to them.

// FitMemory returns how much of wantedBytes a device with the given number of threads can use under the inherited
// limits on data and address space. Zero means no limit, both in wantedBytes and in the result. It returns an error if
// the limits reduce the memory to less than deviceBytesMin.
func FitMemory(wantedBytes int64, threads int) (int64, error) {
	mappable := dataLimit()
	if addresses, _ := rusage.Limit(unix.RLIMIT_AS); addresses != rusage.Unlimited {
		mappable = min(mappable, addresses-runtimeAddressBytes)
	}
	if mappable == rusage.Unlimited {
		return wantedBytes, nil
	}
	// A device with m bytes of memory maps m + m/reservedDivisor + fixedOverheadBytes. Solve that for m.
	usableBytes := (mappable - fixedOverheadBytes(threads)) / (reservedDivisor + 1) * reservedDivisor
	switch {
	case wantedBytes > 0 && wantedBytes <= usableBytes:
		return wantedBytes, nil
	case usableBytes < deviceBytesMin:
		return 0, fmt.Errorf("a device with %d threads has no memory for proofs, because %s; raise the limit", threads, rusage.UnusualLimits())
	}
	return usableBytes, nil
}

// fixedOverheadBytes returns the memory that a process maps regardless of the size of its proofs.
func fixedOverheadBytes(threads int) int64 {
	return reservedBytes + int64(max(threads-1, 0))*stackBytes
}

// environment returns the environment variables of a device's process.
func environment(o Options) []string {
	env := append(slices.Clone(o.Env), "GOTRACEBACK=single")
	if o.Threads > 0 {
		env = append(env, "GOMAXPROCS="+strconv.Itoa(o.Threads))
	}
	if addresses, _ := rusage.Limit(unix.RLIMIT_AS); addresses != rusage.Unlimited {
		env = append(env, "MALLOC_ARENA_MAX=1") // Otherwise glibc reserves 64 MiB of addresses for each thread.
	}
	return env
}

// setChildStackLimit gives later children thread stacks of stackBytes, or as close to that as the hard limit allows.
// glibc reads the limit when a program starts, so the limit is set in this process for the children to inherit. For the
// same reason, the stacks of this process do not change.
func setChildStackLimit() {
	var l unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_STACK, &l) == nil {
		l.Cur = min(l.Max, stackBytes)
		_ = unix.Setrlimit(unix.RLIMIT_STACK, &l) // If this fails, the report of a crash names the limit.
	}
}

// lowerPriority gives a process, or a thread on Linux, the nice value of this process plus an increment. Only root may
// lower a nice value, so setting an absolute value would fail if the worker's own nice value were already higher.
func lowerPriority(id, increment int) {
	if own, err := niceOf(os.Getpid()); err == nil {
		_ = unix.Setpriority(unix.PRIO_PROCESS, id, min(own+increment, niceMax)) // A device works at any priority.
	}
}

// niceOf returns the nice value of a process.
func niceOf(pid int) (int, error) {
	value, err := unix.Getpriority(unix.PRIO_PROCESS, pid)
	if runtime.GOOS == "linux" { // The system call returns 20 - nice, to avoid negative results.
		value = 20 - value
	}
	return value, err
}

// isNearCPULimit reports whether a process has used half of its hard RLIMIT_CPU, the CPU time after which the system kills
// it. Such a process is replaced between two tasks.
func (p *process) isNearCPULimit() bool {
	_, seconds := rusage.Limit(unix.RLIMIT_CPU)
	return int64(2*p.reportedCPU/time.Second) >= seconds
}
