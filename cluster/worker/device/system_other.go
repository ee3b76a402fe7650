//go:build !linux || portable

package device

import (
	"sync/atomic"
	"syscall"

	"rpp-node/cluster/process/rusage"
)

// This file measures a task's peak memory for meter.go where the Linux version (system_linux.go) is not built.

// earlierPeak is the process's peak memory at the last call of resetPeak. The system cannot reset the peak.
var earlierPeak atomic.Int64

func resetPeak() { earlierPeak.Store(lifetimePeak()) }

// peakBytes returns the peak memory since resetPeak, or 0 if an earlier peak hides it.
func peakBytes() uint64 {
	if peak := lifetimePeak(); peak > earlierPeak.Load() {
		return uint64(peak)
	}
	return 0
}

// lifetimePeak returns the most resident memory that the process has had, in bytes, or 0 if that is unknown.
func lifetimePeak() int64 {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0
	}
	return rusage.PeakBytes(&u)
}
