//go:build !portable

package host

import (
	"os"

	"rpp-node/prover/platform/memory/machine"
)

// MapsSharedTraces says whether memory.GetShared can map a client's traces, which otherwise are copied.
const MapsSharedTraces = true

// heldMemory returns the resident memory of this process, without cached files.
func heldMemory() int64 {
	status := machine.ReadCounters("/proc/self/status")
	return (status["RssAnon:"] + status["RssShmem:"]) << 10
}

// OpenProgram opens the running program, even if an upgrade has replaced its file.
func OpenProgram() (*os.File, error) { return os.Open("/proc/self/exe") }
