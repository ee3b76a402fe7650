package harness

import (
	"os"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"

	"rpp-node/cluster/process/rusage"
	"rpp-node/cmd/simnet/internal/summary"
)

// usage is what this process and the devices that have ended took.
func usage(wall time.Duration) (u summary.Usage) {
	var cpu time.Duration
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var r syscall.Rusage
		if err := syscall.Getrusage(who, &r); err != nil {
			return summary.Usage{}
		}
		cpu += time.Duration(r.Utime.Nano() + r.Stime.Nano())
		u.MaxRSSBytes += rusage.PeakBytes(&r)
	}
	u.WallSecs, u.CPUSecs = wall.Seconds(), cpu.Seconds()
	u.AvgCPUPercent = 100 * cpu.Seconds() / wall.Seconds()
	return u
}

// residentBytes is the memory of this process. Without /proc, it is the memory of the Go runtime.
func residentBytes() int64 {
	b, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		var stats runtime.MemStats
		runtime.ReadMemStats(&stats)
		return int64(stats.Sys - stats.HeapReleased)
	}
	fields := strings.Fields(string(b))
	if len(fields) < 2 {
		return 0
	}
	pages, err := strconv.ParseInt(fields[1], 10, 64)
	if err != nil {
		return 0
	}
	return pages * int64(os.Getpagesize())
}
