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

// physicalMemory returns the size of the machine's memory in bytes.
func physicalMemory() (int64, error) {
	var info unix.Sysinfo_t
	err := unix.Sysinfo(&info)
	return int64(info.Totalram) * int64(info.Unit), err
}

func systemAvailable() int64 { return availableMemory("/") }

// heldMemory returns the resident memory of this process, without cached files.
func heldMemory() int64 {
	status := readCounters("/proc/self/status")
	return (status["RssAnon:"] + status["RssShmem:"]) << 10
}

// OpenProgram opens the running program, even if an upgrade has replaced its file.
func OpenProgram() (*os.File, error) { return os.Open("/proc/self/exe") }
