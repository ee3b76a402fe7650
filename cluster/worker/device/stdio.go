package device

import (
	"os"
	"syscall"
	"time"
)

// NonblockingStdio returns the standard input and output of this process in non-blocking mode, for Serve. A goroutine
// in a blocking read keeps its Go processor (P) until the runtime notices, which can take 10 ms. On a device with one
// thread, that would stall the running task.
func NonblockingStdio() (in, out *os.File) {
	return reopenNonblocking(os.Stdin, int(syscall.Stdin)), reopenNonblocking(os.Stdout, int(syscall.Stdout))
}

// reopenNonblocking returns f if it is already non-blocking, and otherwise a new, non-blocking File for its descriptor
// fd.
func reopenNonblocking(f *os.File, fd int) *os.File {
	if f.SetDeadline(time.Time{}) == nil { // Only non-blocking files support deadlines.
		return f
	}
	_ = syscall.SetNonblock(fd, true) // If this fails, the file blocks, which is slower but still correct.
	return os.NewFile(uintptr(fd), f.Name())
}
