package cli

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// DefaultGCPercent sets the target of the garbage collector, unless the user has set GOGC.
func DefaultGCPercent(percent int) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(percent)
	}
}

const (
	// nodeHeapBytes is the heap that a node aims at. It leaves room in a voter's 2 GiB for the program and for
	// memory that the runtime has yet to return.
	nodeHeapBytes = 1280 << 20
	// A node's heap grows between two collections by at least leastGCPercent and at most nodeGCPercent of the live data.
	leastGCPercent, nodeGCPercent = 20, 100
)

// PaceCollectorForNode lets the heap double between two collections while that keeps it within nodeHeapBytes, and
// otherwise collects earlier. The runtime's memory limit would instead collect without a pause once the live data
// exceeds it, which is legitimate on a larger machine. It does nothing if the user has set GOGC.
func PaceCollectorForNode() {
	if os.Getenv("GOGC") == "" {
		pace(0)
	}
}

// pace sets the target, and arranges to run again after the next collection.
func pace(present int) {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	percent := gcPercentFor(int64(live[0].Value.Uint64()))
	if percent != present { // Setting the target stops all goroutines.
		debug.SetGCPercent(percent)
	}
	runtime.AddCleanup(new(*byte), pace, percent)
}

func gcPercentFor(liveBytes int64) int {
	percent := 100 * (nodeHeapBytes - liveBytes) / max(liveBytes, 1)
	return int(min(max(percent, leastGCPercent), nodeGCPercent))
}
