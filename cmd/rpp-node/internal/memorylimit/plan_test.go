package memorylimit

import (
	"errors"
	"testing"

	"rpp-node/prover/engine/admission"
	"rpp-node/prover/engine/stark"
)

func TestMachineIsTheLimitOnlyIfItIsShort(t *testing.T) {
	f := stark.Footprint{Peak: 500 << 20, Excess: 40 << 20, Heap: 30 << 20}
	unlimited := admission.UnlimitedPeak(f)
	for _, c := range []struct {
		name                  string
		usable, granted, want int64
	}{
		{"enough memory", unlimited, 1 << 40, 0},
		{"unknown memory", 0, 1 << 40, 0},
		{"no memory to spare", unlimited - 1, 1 << 40, unlimited - 1},
		{"less than the proof needs", 1 << 20, 1 << 40, f.Peak},
		{"a limit of the shell", 1 << 40, unlimited, f.Peak},
	} {
		probe := func(bytes int64) error {
			if bytes > c.granted {
				return errors.New("refused")
			}
			return nil
		}
		if got := limitOfMachine(f, c.usable, probe); got != c.want {
			t.Errorf("%s: the limit is %d, want %d", c.name, got, c.want)
		}
	}
}
