package host

import (
	"fmt"
	"os"
	"runtime/metrics"
	"strings"
	"syscall"

	"rpp-node/cluster/process/rusage"
	"rpp-node/prover/platform/memory/machine"
)

// ResourceUsage is the CPU time and the peak resident size of the process so far.
func ResourceUsage() (cpu float64, peak int64) {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0, 0
	}
	seconds := func(t syscall.Timeval) float64 { return float64(t.Sec) + float64(t.Usec)/1e6 }
	return seconds(u.Utime) + seconds(u.Stime), rusage.PeakBytes(&u)
}

// ResetPeakMemory resets this process's peak resident size to its current size. A child process
// shares its parent's memory until it calls exec, so Linux counts the parent's peak as the child's
// peak. A child's figure is therefore meaningful only if it exceeds the parent's.
func ResetPeakMemory() {
	// "5" resets the peak (proc(5)). Where it cannot be written, more figures are unknown.
	_ = os.WriteFile("/proc/self/clear_refs", []byte("5"), 0)
}

// PeakMemory returns this process's peak resident size since ResetPeakMemory. The peak that
// getrusage reports cannot be reset.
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

// LiveHeapBytes returns the size of the heap that the last garbage collection has found in use.
func LiveHeapBytes() int64 {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	return int64(live[0].Value.Uint64())
}

// TotalMemory returns the memory of this machine, or the limit of the process's container or
// systemd unit if that is lower.
func TotalMemory() int64 {
	total, err := rusage.MachineBytes()
	if err != nil {
		return 0
	}
	if limit := machine.ContainerBytes(); limit > 0 {
		total = min(total, limit)
	}
	return total
}

// AvailableMemory returns how many more bytes this process can use at the moment, or 0 if the system does not say.
func AvailableMemory() int64 { return machine.AvailableBytes() }

// UsableMemory is AvailableMemory plus the memory that this process already holds, or 0 if the system does not say.
func UsableMemory() int64 {
	// Other threads allocate and free memory meanwhile. The smaller size errs on the safe side.
	before, available, after := heldMemory(), AvailableMemory(), heldMemory()
	if available == 0 {
		return 0
	}
	return available + min(before, after)
}
