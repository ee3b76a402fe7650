//go:build !portable

package device

import (
	"bytes"
	"os"
	"strconv"

	"rpp-node/cluster/process/rusage"
)

// resetPeak resets the kernel's record of this process's peak resident memory to the current size.
func resetPeak() {
	// 5 is the command for that reset (see proc(5)). If the write is not permitted, peakBytes returns the peak of the
	// process's whole life.
	f, err := rusage.OpenProc("/proc/self/clear_refs", os.O_WRONLY)
	if err != nil {
		return
	}
	defer f.Close()
	_, _ = f.WriteString("5")
}

// peakBytes returns this process's peak resident memory since resetPeak, or 0 if it is unknown.
func peakBytes() uint64 {
	b, err := rusage.ReadProc("/proc/self/status")
	if err != nil {
		return 0
	}
	_, rest, _ := bytes.Cut(b, []byte("VmHWM:"))
	fields := bytes.Fields(rest)
	if len(fields) == 0 {
		return 0
	}
	kib, _ := strconv.ParseUint(string(fields[0]), 10, 54) // With at most 54 bits, the shift cannot overflow.
	return kib << 10
}
