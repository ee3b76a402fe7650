package threadclock

import (
	"time"

	"golang.org/x/sys/unix"
)

// Now is the CPU time that the calling thread has used, in the kernel too. The caller's goroutine must
// be locked to its thread.
func Now() time.Duration {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t) // fails only for an unknown clock or a bad address
	return time.Duration(t.Nano())
}
