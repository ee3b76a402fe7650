package device

import (
	"os"
	"syscall"

	"rpp-node/cluster/internal/profiling"
)

// profileSocketFD is the descriptor of the Unix socket on which a worker asks a device's process for pprof profiles.
const profileSocketFD = 5

// ServeProfiles answers the worker's requests for profiles in the background, if the process has inherited a socket
// for them. The process must call it before it opens a socket of its own, which could otherwise get that descriptor.
func ServeProfiles() {
	if _, err := syscall.GetsockoptInt(profileSocketFD, syscall.SOL_SOCKET, syscall.SO_TYPE); err != nil {
		return
	}
	syscall.CloseOnExec(profileSocketFD)
	_ = syscall.SetNonblock(profileSocketFD, true) // A blocking socket only costs a thread.
	go profiling.Serve(os.NewFile(profileSocketFD, "profiles"))
}
