package rusage

import (
	"encoding/binary"
	"runtime"

	"golang.org/x/sys/unix"
)

// MachineBytes returns the size of the machine's memory in bytes.
func MachineBytes() (int64, error) {
	size, err := unix.SysctlUint64("hw.memsize")
	return int64(size), err
}

// LoadPerCore returns the machine's load average over one minute, divided by its cores, or 0 if that is unknown.
func LoadPerCore() float64 {
	// The 24 bytes are three 32-bit fixed-point averages (1, 5 and 15 minutes), padding, and at byte 16 their 64-bit scale.
	b, err := unix.SysctlRaw("vm.loadavg")
	if err != nil || len(b) < 24 {
		return 0
	}
	return float64(binary.NativeEndian.Uint32(b)) / float64(max(binary.NativeEndian.Uint64(b[16:]), 1)) / float64(runtime.NumCPU())
}
