package child

import (
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"rpp-node/cluster/worker/device"
	"rpp-node/cluster/worker/rusage"
)

// A device's process inherits the priority and the resource limits of the shell that started the worker.

// FitMemory returns how much of the wanted memory a device with so many threads can use under the inherited limits
// on data and address space. Zero stands for no bound. The error says that those limits leave no room for a device.
func FitMemory(wantedBytes int64, threads int) (int64, error) {
	mappable := dataLimit()
	if addresses, _ := rusage.Limit(unix.RLIMIT_AS); addresses != rusage.Unlimited {
		mappable = min(mappable, addresses-runtimeAddressBytes)
	}
	if mappable == rusage.Unlimited {
		return wantedBytes, nil
	}
	usableBytes := (mappable - fixedOverheadBytes(threads)) / (reservedDivisor + 1) * reservedDivisor
	switch {
	case wantedBytes > 0 && wantedBytes <= usableBytes:
		return wantedBytes, nil
	case usableBytes < deviceBytesMin:
		return 0, fmt.Errorf("a device with %d threads has no memory for proofs, because %s; raise the limit", threads, rusage.UnusualLimits())
	}
	return usableBytes, nil
}

// fixedOverheadBytes is the memory that a process maps whatever the size of its proofs.
func fixedOverheadBytes(threads int) int64 {
	return reservedBytes + int64(max(threads-1, 0))*stackBytes
}

// environment returns the variables of a device's process.
func environment(o Options) []string {
	env := append(slices.Clone(o.Env), "GOTRACEBACK=single", device.DetailVariable+"="+device.DetailAll)
	if o.Threads > 0 {
		env = append(env, "GOMAXPROCS="+strconv.Itoa(o.Threads))
	}
	if addresses, _ := rusage.Limit(unix.RLIMIT_AS); addresses != rusage.Unlimited {
		env = append(env, "MALLOC_ARENA_MAX=1") // Otherwise glibc reserves 64 MiB of addresses for each thread.
	}
	return env
}

// setChildStackLimit gives later children stacks of stackBytes, or as close to that as the hard limit allows. glibc
// reads the limit when a program starts, so the limit must be inherited, and this process keeps its own stacks.
func setChildStackLimit() {
	var l unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_STACK, &l) == nil {
		l.Cur = min(l.Max, stackBytes)
		_ = unix.Setrlimit(unix.RLIMIT_STACK, &l) // If this fails, the report of a crash names the limit.
	}
}

// lowerPriority gives a process, or a thread on Linux, the nice value of this process plus an increment. Only root may
// lower a nice value, so an absolute value would fail below a worker that has a low priority itself.
func lowerPriority(id, increment int) {
	if own, err := niceOf(os.Getpid()); err == nil {
		_ = unix.Setpriority(unix.PRIO_PROCESS, id, min(own+increment, niceMax)) // A device works at any priority.
	}
}

func niceOf(pid int) (int, error) {
	value, err := unix.Getpriority(unix.PRIO_PROCESS, pid)
	if runtime.GOOS == "linux" { // The system call avoids negative results.
		value = 20 - value
	}
	return value, err
}

// isNearCPULimit reports whether a process has used half of the CPU time after which the system kills it.
func (p *process) isNearCPULimit() bool {
	_, seconds := rusage.Limit(unix.RLIMIT_CPU)
	return int64(2*p.reportedCPU/time.Second) >= seconds
}
