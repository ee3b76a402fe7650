package child

import (
	"fmt"
	"os"
	"testing"
)

func TestSlotsOfOneGPUShareATurn(t *testing.T) {
	turn := func(r *rig) os.FileInfo {
		info, err := os.Stat(fmt.Sprintf("/proc/%d/fd/4", r.pid.Load()))
		if err != nil {
			t.Fatal(err)
		}
		return info
	}
	c := newTestedGPU()
	first, second, other := turn(c.slot(t)), turn(c.slot(t)), turn(newTestedGPU().slot(t))
	if !os.SameFile(first, second) || os.SameFile(first, other) {
		t.Error("the slots of a GPU do not share one file, or another GPU has it too")
	}
}
