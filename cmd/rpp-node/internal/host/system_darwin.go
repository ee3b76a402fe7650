package host

import (
	"os"
	"runtime"

	"golang.org/x/sys/unix"
)

// The requests that read and change the settings of a terminal.
const (
	GetTermios = unix.TIOCGETA
	SetTermios = unix.TIOCSETA
)

// physicalMemory returns the size of the machine's memory in bytes.
func physicalMemory() (int64, error) {
	size, err := unix.SysctlUint64("hw.memsize")
	return int64(size), err
}

func systemAvailable() int64 { return availablePages(unix.SysctlUint32, os.Getpagesize()) }

// heldMemory returns the memory of the Go runtime, which on macOS includes the prover's buffers.
func heldMemory() int64 {
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int64(stats.Sys - stats.HeapReleased)
}

// OpenProgram opens the file from which the running program was started.
func OpenProgram() (*os.File, error) {
	name, err := os.Executable()
	if err != nil {
		return nil, err
	}
	return os.Open(name)
}
