package child

import (
	"errors"
	"fmt"
	"strings"
	"syscall"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/worker/device"
	"rpp-node/cluster/worker/rusage"
)

// exitInfo is how a process ended by itself.
type exitInfo struct {
	exitCode   int
	signal     syscall.Signal // 0 if it exited
	stderrTail string         // its last ones
	// oomKillOccurred says that the system killed some process for its memory meanwhile.
	oomKillOccurred bool
	// stuck says that it has not ended, although it was killed.
	stuck bool
}

// outOfMemoryMessages are words of a Go program that was refused memory.
var outOfMemoryMessages = []string{"out of memory", "cannot allocate memory"}

// taskError says what the ending means for the task that ran.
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

// errStuck is the failure of a device whose process cannot be killed. The job is not to blame.
func errStuck() *device.Error {
	return &device.Error{Outcome: device.Unavailable, Code: fault.CodeAttempts, Reason: "the device's process hangs and cannot be killed"}
}
