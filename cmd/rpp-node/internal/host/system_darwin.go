package host

import (
	"os"

	"golang.org/x/sys/unix"
)

// The requests that read and change the settings of a terminal.
const (
	GetTermios = unix.TIOCGETA
	SetTermios = unix.TIOCSETA
)

// maxrssBytes is the unit of the peak resident size that getrusage reports.
const maxrssBytes = 1

// physicalMemory returns the size of the machine's memory in bytes.
func physicalMemory() (int64, error) {
	size, err := unix.SysctlUint64("hw.memsize")
	return int64(size), err
}

// OpenProgram opens the file from which the running program was started.
func OpenProgram() (*os.File, error) {
	name, err := os.Executable()
	if err != nil {
		return nil, err
	}
	return os.Open(name)
}
