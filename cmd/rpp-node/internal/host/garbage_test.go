package host

import (
	"runtime"
	"runtime/debug"
	"testing"

	"rpp-node/cluster/test/poll"
)

// The limit must rise with the live data, or the collector would never pause, and it must fall again.
func TestMemoryLimitFollowsTheLiveData(t *testing.T) {
	t.Setenv("GOGC", "")
	t.Setenv("GOMEMLIMIT", "")
	awaitLimit := func(low, high int64) {
		t.Helper()
		if !poll.Holds(poll.DefaultLimit, func() bool {
			runtime.GC()
			limit := debug.SetMemoryLimit(-1)
			return low <= limit && limit <= high
		}) {
			t.Fatalf("the limit is %d MiB, want %d to %d", debug.SetMemoryLimit(-1)>>20, low>>20, high>>20)
		}
	}
	LimitGarbage()
	awaitLimit(aimedBytes, aimedBytes)
	live := make([]byte, 1600<<20) // It is never touched, so it takes no memory.
	awaitLimit(1800<<20, 1900<<20)
	runtime.KeepAlive(live)
	awaitLimit(aimedBytes, aimedBytes)
}
