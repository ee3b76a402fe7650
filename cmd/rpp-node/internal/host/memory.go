package host

import (
	"fmt"
	"os"
	"strings"
	"syscall"

	"rpp-node/cluster/worker/child"
)

// ResourceUsage is the CPU time and the peak resident size of the process so far.
func ResourceUsage() (cpu float64, peak int64) {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0, 0
	}
	seconds := func(t syscall.Timeval) float64 { return float64(t.Sec) + float64(t.Usec)/1e6 }
	return seconds(u.Utime) + seconds(u.Stime), child.PeakBytes(&u)
}

// ResetPeakMemory lowers this process's peak resident size to its present size: until it
// executes its program, a child lives in its parent's memory, and Linux counts the
// parent's peak as the child's own. A child's figure means something only above ours.
func ResetPeakMemory() {
	// "5" resets the peak (proc(5)). Where it cannot be written, more figures are unknown.
	_ = os.WriteFile("/proc/self/clear_refs", []byte("5"), 0)
}

// PeakMemory is this process's peak since ResetPeakMemory. The one of getrusage never falls.
func PeakMemory() int64 {
	if status, err := os.ReadFile("/proc/self/status"); err == nil {
		if _, rest, ok := strings.Cut(string(status), "VmHWM:"); ok {
			var kib int64
			if _, err := fmt.Sscan(rest, &kib); err == nil {
				return kib * 1024
			}
		}
	}
	_, peak := ResourceUsage()
	return peak
}

// TotalMemory is the memory of this machine, or what its container or unit leaves the process.
func TotalMemory() int64 {
	total, err := physicalMemory()
	if err != nil {
		return 0
	}
	if limit := cgroupMemory("/"); limit > 0 {
		total = min(total, limit)
	}
	return total
}
