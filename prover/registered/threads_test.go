package registered

import (
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/verifier"
)

// A demand less its saving covers the exact prediction for the device's threads, whatever the statement is.
func TestSavingsNeverUnderestimate(t *testing.T) {
	random := rand.New(rand.NewPCG(57, 1))
	for range 60 {
		sc := newScene(6)
		if random.IntN(3) == 0 {
			sc.hide()
		}
		sc.tables[0].Width, sc.fri.LogBlowup = 2+random.IntN(1<<random.IntN(11)), 2+random.IntN(3)
		s, heights := sc.system(), []int{8 + random.IntN(12)}
		periodic := air.Periodic{{make([]field.Elem, 1<<random.IntN(heights[0]))}}
		in := &outline{make([]byte, random.IntN(1<<20)), &verifier.Statement{LogHeights: heights, Periodic: periodic}, random.Int64N(1 << 28)}
		m := ModelThreads(s, heights, in.witnessBytes)
		planned, plannedLeast := plannedBytes(s, in, overheadOf(s, in))
		for threads := 1; threads <= plannedWorkers; threads++ {
			normal, least := peakBytes(s, in, threads)
			reserved, reservedLeast := planned-m.Savings(planned)[threads-1], plannedLeast-m.Savings(plannedLeast)[threads-1]
			tight := plannedLeast >= m.NormalBytes || reservedLeast <= least+least/20
			if reserved < normal || reservedLeast < least || !tight {
				t.Fatalf("2^%d × %d, %d threads: %d and %d bytes are reserved, but %d and %d are needed",
					heights[0], sc.tables[0].Width, threads, reserved, reservedLeast, normal, least)
			}
		}
		if slices.Min(m.Savings(planned)) < 0 || m.Savings(planned)[0] == 0 {
			t.Fatalf("2^%d × %d: the savings are %v", heights[0], sc.tables[0].Width, m.Savings(planned))
		}
	}
}
