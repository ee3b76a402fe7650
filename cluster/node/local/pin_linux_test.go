package local

import (
	"runtime"
	"testing"

	"golang.org/x/sys/unix"
)

// pin has a process run on one core.
func pin(t *testing.T, pid, cpu int) {
	var set unix.CPUSet
	set.Set(cpu % runtime.NumCPU())
	if err := unix.SchedSetaffinity(pid, &set); err != nil {
		t.Log("not pinned:", err)
	}
}
