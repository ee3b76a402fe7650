//go:build linux || darwin

package crash

import (
	"syscall"
	"unsafe"

	"rpp-node/cluster/process/rusage"
)

// overrideWrite replaces the runtime's own write system call; package os does not use it. The Go
// project has committed to keeping this variable (go.dev/issue/67401).
//
// No public interface can do this job. Fatal signals and fatal errors ignore GOTRACEBACK=none, and
// debug.SetCrashOutput only adds a copy of the report. A filter in another process would be killed
// with the container or the service before it had written the report.
//
//go:linkname overrideWrite runtime.overrideWrite
var overrideWrite func(fd uintptr, p unsafe.Pointer, n int32) int32

// The runtime prints a line in many pieces. Its print lock guards these buffers.
var pending, redacted line

// limits names the unusual resource limits of the process. It is printed once, after the cause of a crash.
var limits line

// Protect redacts all later crash reports of this process, and disables the core dumps of the
// process and its children.
func Protect() {
	// Linux pipes a core dump to a handler program if the limit is 0, but not if it is 1. The call
	// fails if the hard limit is already 0; see refuseCoreDump.
	_ = syscall.Setrlimit(syscall.RLIMIT_CORE, &syscall.Rlimit{Cur: 1, Max: 1})
	limits.n = 0
	limits.add(rusage.UnusualLimits())
	overrideWrite = runtimeWrite
}

// runtimeWrite filters standard error. The runtime writes to other descriptors to wake its threads.
// The restrictions of filter.go apply to this function and its callees.
//
//go:nosplit
//go:norace
func runtimeWrite(fd uintptr, p unsafe.Pointer, n int32) int32 {
	if fd != uintptr(syscall.Stderr) {
		return write(fd, p, n)
	}
	collect(unsafe.String((*byte)(p), n))
	return n
}

// collect adds a piece of the runtime's output, and prints each line that it completes.
//
//go:norace
//go:nocheckptr
func collect(piece string) {
	for i := range len(piece) {
		if piece[i] == '\n' {
			printLine(unsafe.String(&pending.bytes[0], pending.n))
			pending.n = 0
		} else {
			pending.add(piece[i : i+1])
		}
	}
}

//go:norace
func printLine(s string) {
	redacted.n = 0
	if hasPrefix(s, "gc ") { // These are the statistics of GODEBUG=gctrace=1.
		redacted.add(s)
	} else if redacted.addAllowed(s) {
		refuseCoreDump()
	} else {
		return
	}
	redacted.print()
	if limits.n > 0 && (hasPrefix(s, "fatal") || hasPrefix(s, "panic") || hasPrefix(s, "SIG")) {
		limits.print()
		limits.n = 0
	}
}

//go:norace
func (l *line) print() {
	l.bytes[l.n] = '\n'
	write(uintptr(syscall.Stderr), unsafe.Pointer(&l.bytes), int32(l.n+1))
}

// write returns the number of bytes or a negative error number, as the runtime expects.
//
//go:nosplit
//go:norace
func write(fd uintptr, p unsafe.Pointer, n int32) int32 {
	written, _, errno := syscall.RawSyscall(syscall.SYS_WRITE, fd, uintptr(p), uintptr(n))
	if errno != 0 {
		return -int32(errno)
	}
	return int32(written)
}
