package caller

import (
	"errors"
	"syscall"
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/prover/platform/memory/machine"
	"rpp-node/prover/platform/testenv"
)

// limitData lets the process take only so many more bytes, until the test ends.
func limitData(t *testing.T, more int64) {
	var old syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_DATA, &old); err != nil {
		t.Fatal(err)
	}
	set := func(limit syscall.Rlimit) {
		if err := syscall.Setrlimit(syscall.RLIMIT_DATA, &limit); err != nil {
			t.Fatal(err)
		}
	}
	t.Cleanup(func() { set(old) })
	used := machine.ReadCounters("/proc/self/status")["VmData:"] << 10
	set(syscall.Rlimit{Cur: uint64(used + more), Max: old.Max})
}

// The limit applies to the whole process, so this test must not be parallel.
func TestNewCircuitUnderALimitOfTheSystem(t *testing.T) {
	testenv.FullOnly(t, "the race detector and emulators do not work under a limit on data")
	for _, c := range []struct {
		name     string
		file     []byte
		headroom int64
		enough   bool
	}{
		{"an extension of 256 MiB", bareFile(64, 13, 7, 50), 128 << 20, true},
		{"no room to decode the values", bareFile(128, 17, 5, 50), 32 << 20, false},
		{"no room for a coset", bareFile(128, 17, 5, 50), 160 << 20, false},
		{"no room for the constants of a narrow table", bareFile(1, 22, 2, 50), 128 << 20, false},
		{"no room to copy a large file", bareFile(160, 17, 1, 50), 64 << 20, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			limitData(t, c.headroom)
			_, err := NewCircuit(c.file)
			if c.enough && err != nil || !c.enough && (!errors.Is(err, syscall.ENOMEM) || fault.Is(err, fault.CodeCircuit)) {
				t.Errorf("got %v", err)
			}
		})
	}
}
