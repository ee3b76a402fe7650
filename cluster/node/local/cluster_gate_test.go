package local

import (
	"fmt"
	"testing"

	"rpp-node/prover/platform/testenv"
)

// TestClusterGate runs what takes long: nodes that die under load, and lose their disks; a flipped bit in every kind of file of a voter, and
// sixty-four clients more than a full cluster has capacity for.
func TestClusterGate(t *testing.T) {
	testenv.Gate(t, "gate-cluster")
	kills := 0
	t.Run("crashes", func(t *testing.T) {
		ctx, w := start(t, 3, 2)
		names := []string{"power loss", "leader", "worker", "transfer", "leader", "power loss"}
		w.crashes(ctx, t, max(6, testenv.Scaled(t, 24)), names...)
		wiped(ctx, t, w)
		kills = 2*len(w.names) + 3
	})
	registeredJobs := max(20, testenv.Scaled(t, 200))
	t.Run("registered circuits", func(t *testing.T) {
		ctx, w := start(t, 3, 2)
		w.circuitsUnderKills(ctx, t, registeredJobs)
	})
	var r flips
	t.Run("flips", func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		r = flipAll(ctx, t, w, max(1, testenv.Scaled(t, 5)))
	})
	t.Run("certificates", renewals)
	var refused int
	var heap uint64
	t.Run("overload", func(t *testing.T) {
		c := newCrowd(t)
		heap = peakHeap(func() { refused = c.overfull() })
		if refused == 0 {
			t.Error("nobody was refused")
		}
		if heap > heapMax {
			t.Errorf("%d MiB of heap in use, at most %d", heap>>20, heapMax>>20)
		}
	})
	fmt.Printf("cluster kills=%d bitflips=%d refused=%d stopped=%d healed=%d told_to_wait=%d heap_mib=%d registered_jobs=%d\n",
		kills, r.count, r.refused, r.stopped, r.healed, refused, heap>>20, registeredJobs)
}

// heapMax bounds the memory of five nodes in one process, clients included.
const heapMax = 1 << 30
