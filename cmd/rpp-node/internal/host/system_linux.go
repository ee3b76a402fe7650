package host

import (
	"os"

	"golang.org/x/sys/unix"
)

// The requests that read and change the settings of a terminal.
const (
	GetTermios = unix.TCGETS
	SetTermios = unix.TCSETS
)

// maxrssBytes is the unit of the peak resident size that getrusage reports.
const maxrssBytes = 1024

// physicalMemory returns the size of the machine's memory in bytes.
func physicalMemory() (int64, error) {
	var info unix.Sysinfo_t
	err := unix.Sysinfo(&info)
	return int64(info.Totalram) * int64(info.Unit), err
}

// OpenProgram opens the running program, even if an upgrade has replaced its file.
func OpenProgram() (*os.File, error) { return os.Open("/proc/self/exe") }
