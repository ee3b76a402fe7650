package rusage

import "golang.org/x/sys/unix"

// MachineBytes returns the size of the machine's memory in bytes.
func MachineBytes() (int64, error) {
	size, err := unix.SysctlUint64("hw.memsize")
	return int64(size), err
}

func systemAvailable() int64 { return availablePages(unix.SysctlUint32, unix.Getpagesize()) }
