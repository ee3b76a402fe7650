package workerstate

import (
	"testing"
	"time"
)

func TestPauseOfAFailingGPUGrowsUntilItHasWorkedForAWhile(t *testing.T) {
	var c GPUHealth
	now := time.Unix(1e9, 0)
	want := func(when, failure string, pause time.Duration) {
		t.Helper()
		if c.Failure() != failure || c.Pause() != pause {
			t.Errorf("%s: %q and %v, want %q and %v", when, c.Failure(), c.Pause(), failure, pause)
		}
	}
	if !c.Failed(now, "first") || c.Failed(now, "of another slot") {
		t.Error("exactly the first of two failures must ask for a test")
	}
	want("after the first failure", "first", gpuPauseMin)
	c.TestFailed("test")
	want("after a failed test", "test", 2*gpuPauseMin)

	c.TestPassed(now)
	want("after a passed test", "", 2*gpuPauseMin)
	c.Failed(now.Add(gpuTrustedAfter-1), "again")
	want("after an early failure", "again", 4*gpuPauseMin)
	for range 100 {
		c.TestFailed("test")
	}
	want("after many tests", "test", gpuPauseMax)

	c.TestPassed(now)
	c.Failed(now.Add(gpuTrustedAfter), "later")
	want("after a late failure", "later", gpuPauseMin)
}
