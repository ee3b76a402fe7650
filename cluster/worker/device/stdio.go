package device

import (
	"os"
	"syscall"
	"time"
)

// NonblockingStdio returns the standard input and output of this process, for Serve. Waiting for
// them takes no processor from the task that runs: a blocking read keeps the only one of a
// device with one thread until the runtime notices, which can be 10 ms later.
func NonblockingStdio() (in, out *os.File) {
	return reopenNonblocking(os.Stdin, int(syscall.Stdin)), reopenNonblocking(os.Stdout, int(syscall.Stdout))
}

// reopenNonblocking opens a file anew that the runtime would block on.
func reopenNonblocking(f *os.File, fd int) *os.File {
	if f.SetDeadline(time.Time{}) == nil { // only files that do not block have deadlines
		return f
	}
	_ = syscall.SetNonblock(fd, true) // if it can't be set, the file blocks: slower, and as right
	return os.NewFile(uintptr(fd), f.Name())
}
