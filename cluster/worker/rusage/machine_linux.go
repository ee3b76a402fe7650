package rusage

import "golang.org/x/sys/unix"

// MachineBytes returns the size of the machine's memory in bytes.
func MachineBytes() (int64, error) {
	var info unix.Sysinfo_t
	err := unix.Sysinfo(&info)
	return int64(info.Totalram) * int64(info.Unit), err
}

func systemAvailable() int64 { return availableMemory("/") }
