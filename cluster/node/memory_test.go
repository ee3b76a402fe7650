package node

import (
	"strings"
	"testing"
	"testing/synctest"
)

func TestClusterThatIsShortOfMemoryReleasesProofs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		w.startWith = func(c *Config) {
			c.MemoryBytes = 2 << 30
			c.LiveBytes = func() int64 { return 3 << 29 }
		}
		for _, name := range w.names {
			w.stop(name)
			w.open(name)
		}
		w.awaitHealthy()
		w.release(ctx, w.validator("acme"), w.witness())
		if !strings.Contains(w.log.String(), "the node is short of memory") {
			t.Error("no node has noticed the shortage")
		}
	})
}

func TestCircuitSlotsFollowCoresAndMemory(t *testing.T) {
	for _, c := range []struct {
		cores     int
		memoryMiB int64
		want      int
	}{{2, 2048, 1}, {64, 2048, 1}, {64, 3900, 4}, {8, 64 << 10, 4}, {8, 0, 4}, {1, 512, 1}} {
		if got := circuitSlots(c.cores, c.memoryMiB<<20); got != c.want {
			t.Errorf("%d cores and %d MiB give %d slots, want %d", c.cores, c.memoryMiB, got, c.want)
		}
	}
}
