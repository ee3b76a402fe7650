package hardware

import (
	"testing"

	"rpp-node/prover/gpu/internal/driver"
)

// idle is a driver that has so many free bytes, and no work.
type idle struct {
	driver.Driver
	free int64
}

func (i idle) Available() (int64, error) { return i.free, nil }
func (idle) Wait() error                 { return nil }

func TestSlotsShareTheCostOfTheirContexts(t *testing.T) {
	for slots, want := range map[int]int64{1: 7168 << 20, 4: 1408 << 20, 16: 0} {
		if got := SlotUsableBytes(Info{MemoryBytes: 8 << 30}, slots); got != want {
			t.Errorf("%d slots have %d bytes each, want %d", slots, got, want)
		}
	}
}

func TestIntegratedGPUMayReplaceCachedFiles(t *testing.T) {
	for _, c := range []struct {
		integrated, fits bool
		host             int64
	}{{true, true, 4 << 30}, {true, false, 200 << 20}, {false, false, 4 << 30}} {
		d := New(Info{MemoryBytes: 8 << 30, Integrated: c.integrated}, idle{free: 100 << 20})
		d.HostAvailable = func() int64 { return c.host }
		if d.Plan(1<<30, 64<<20); (d.Err == nil) != c.fits {
			t.Errorf("%+v: %v", c, d.Err)
		}
	}
}

func TestHaltKeepsTheDriver(t *testing.T) {
	c := New(Info{}, idle{})
	if c.Halt(t.Context()); c.guard.mu.TryLock() {
		t.Error("the driver can still be called")
	}
}
