package child

import (
	"errors"
	"fmt"
	"strings"
	"syscall"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/process/rusage"
	"rpp-node/cluster/worker/device"
)

// exitInfo describes how a device's process has ended.
type exitInfo struct {
	exitCode   int
	signal     syscall.Signal // the signal that terminated the process, or 0
	stderrTail string         // the part of its standard error that stderrLog has kept
	// oomKillOccurred says that the kernel's out-of-memory killer has killed some process, not necessarily this one,
	// since this process started.
	oomKillOccurred bool
	// stuck says that the process has not exited, although it was killed.
	stuck bool
}

// outOfMemoryMessages are phrases that a Go program prints when an allocation fails.
var outOfMemoryMessages = []string{"out of memory", "cannot allocate memory"}

// taskError returns the error for the task that was running when the process ended.
func (e exitInfo) taskError() *device.Error {
	f := &device.Error{Outcome: device.Crashed, Code: fault.CodeAttempts}
	switch {
	case e.stuck:
		return errStuck()
	case e.signal == syscall.SIGKILL && e.oomKillOccurred:
		f.Outcome, f.Reason = device.OutOfMemory, "the system killed the device's process because it used too much memory"
		return f
	case e.signal != 0:
		f.Reason = fmt.Sprintf("the device's process was terminated by signal %d (%s)", e.signal, e.signal)
	default:
		f.Reason = fmt.Sprintf("the device's process exited with code %d", e.exitCode)
	}
	for _, w := range outOfMemoryMessages {
		if strings.Contains(e.stderrTail, w) {
			f.Outcome = device.OutOfMemory
		}
	}
	if e.stderrTail != "" {
		f.Reason += ": " + e.stderrTail
	}
	f.Reason = rusage.WithLimits(errors.New(f.Reason)).Error()
	return f
}

// errStuck returns the error of a device whose process cannot be killed. Its outcome is Unavailable, because the job is
// not at fault.
func errStuck() *device.Error {
	return &device.Error{Outcome: device.Unavailable, Code: fault.CodeAttempts, Reason: "the device's process hangs and cannot be killed"}
}
