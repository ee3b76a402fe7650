//go:build !linux || portable

package host

import (
	"os"
	"runtime"

	"rpp-node/prover/platform/memory"
)

// MapsSharedTraces says whether memory.GetShared can map a client's traces, which otherwise are copied.
const MapsSharedTraces = false

// heldMemory returns the memory of the Go runtime and of the prover's buffers.
func heldMemory() int64 {
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	mapped, _ := memory.Mapped()
	return int64(stats.Sys-stats.HeapReleased) + mapped
}

// OpenProgram opens the file from which the running program was started.
func OpenProgram() (*os.File, error) {
	name, err := os.Executable()
	if err != nil {
		return nil, err
	}
	return os.Open(name)
}
