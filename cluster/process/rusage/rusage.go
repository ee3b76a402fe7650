package rusage

import (
	"runtime"
	"syscall"
)

// PeakBytes returns the peak resident size of a process, which macOS reports in bytes and Linux in KiB.
func PeakBytes(r *syscall.Rusage) int64 {
	if runtime.GOOS == "darwin" {
		return int64(r.Maxrss)
	}
	return int64(r.Maxrss) << 10
}
