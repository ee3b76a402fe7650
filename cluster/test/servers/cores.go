//go:build linux

package servers

import (
	"runtime"
	"syscall"
	"time"

	"rpp-node/prover/platform/span"
	"rpp-node/prover/platform/span/threadclock"
)

// cores is a device.Recorder that runs loops on one thread, and counts the time that several cores would save.
type cores struct {
	count      int
	mainThread int
	// inOrder says that the next loop is not modelled, because it contains a whole step of the group.
	inOrder            bool
	current            *span.Recorder // of the running loop
	saved, savedOnMain time.Duration
}

func processCPU() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // It fails only for invalid arguments.
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// processTime is the modelled time of all goroutines.
func (c *cores) processTime() time.Duration { return processCPU() - c.saved }

// mainTime is the modelled time of the main thread, which must call it.
func (c *cores) mainTime() time.Duration { return threadclock.Now() - c.savedOnMain }

func (c *cores) Run(n int, task func(int)) {
	switch {
	case c.inOrder:
		c.inOrder = false
		for i := range n {
			task(i)
		}
	case c.current != nil:
		c.current.Run(n, task)
	default:
		c.record(n, task)
	}
}

func (c *cores) record(n int, task func(int)) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	threadBegan, processBegan := threadclock.Now(), processCPU()
	took := span.Record(threadclock.Now, func(r *span.Recorder) {
		c.current = r
		r.Run(n, task)
		c.current = nil
	}).Whole().Time(c.count)
	c.saved += processCPU() - processBegan - took
	if syscall.Gettid() == c.mainThread {
		c.savedOnMain += threadclock.Now() - threadBegan - took
	}
}
