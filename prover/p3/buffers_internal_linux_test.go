package p3

import (
	"syscall"
	"testing"

	"rpp-node/prover/platform/memory/machine"
)

// The limits apply to the whole process, so this test must not be parallel.
func TestCallUnderALimitTakesOnlyItsOwnAddressSpace(t *testing.T) {
	for name, resource := range map[string]int{"ulimit -v": syscall.RLIMIT_AS, "ulimit -d": syscall.RLIMIT_DATA} {
		t.Run(name, func(t *testing.T) {
			var old syscall.Rlimit
			if err := syscall.Getrlimit(resource, &old); err != nil {
				t.Fatal(err)
			}
			if err := syscall.Setrlimit(resource, &syscall.Rlimit{Cur: min(old.Cur, 1<<60), Max: old.Max}); err != nil {
				t.Fatal(err)
			}
			defer syscall.Setrlimit(resource, &old)
			replaceMachine(t, 1<<40)
			useBuffer(t, Config{})
			if got := waitingBytes(); got != 0 {
				t.Errorf("%d bytes stay mapped", got)
			}

			const callBytes = 512 << 20
			before := machine.ReadCounters("/proc/self/status")
			if err := (&Config{}).withMemory(t.Context(), demand{mapped: callBytes}, func() error { return nil }); err != nil {
				t.Fatal(err)
			}
			mostKiB := max(before["VmPeak:"], before["VmSize:"]+2*callBytes>>10)
			if peakKiB := machine.ReadCounters("/proc/self/status")["VmPeak:"]; peakKiB > mostKiB {
				t.Errorf("the address space has reached %d KiB, want at most %d KiB", peakKiB, mostKiB)
			}
		})
	}
}
