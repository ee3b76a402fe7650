package rusage

import (
	"path/filepath"
	"runtime"
	"sync"

	"golang.org/x/sys/unix"
)

// MachineBytes returns the size of the machine's memory in bytes.
func MachineBytes() (int64, error) {
	var info unix.Sysinfo_t
	err := unix.Sysinfo(&info)
	return int64(info.Totalram) * int64(info.Unit), err
}

// LoadPerCore returns the machine's load average over one minute, divided by its cores, or 0 if that is unknown.
func LoadPerCore() float64 {
	var info unix.Sysinfo_t
	if unix.Sysinfo(&info) != nil {
		return 0
	}
	return float64(info.Loads[0]) / (1 << unix.SI_LOAD_SHIFT) / float64(machineCores())
}

// machineCores also counts the cores that this process may not use, because the load average includes their work.
var machineCores = sync.OnceValue(func() int {
	cores, _ := filepath.Glob("/sys/devices/system/cpu/cpu[0-9]*") // The pattern is valid.
	return max(len(cores), runtime.NumCPU())
})
