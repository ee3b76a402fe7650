//go:build !portable

package child

import (
	"syscall"

	"rpp-node/cluster/worker/device"
)

// haltWithParent makes the kernel send device.HaltSignal instead of SIGKILL to the process when the worker dies. See
// process.halt for the reason.
func haltWithParent(a *syscall.SysProcAttr) { a.Pdeathsig = device.HaltSignal }
