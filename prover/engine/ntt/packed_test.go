package ntt

import (
	"math/rand/v2"
	"testing"

	"rpp-node/prover/platform/kernels"
)

// The portable kernels take the place of each set here, so that every CPU checks that packed panels fill its vectors.
func TestPackedPanelsFillVectorsOfEveryWidth(t *testing.T) {
	defer kernels.Use(kernels.Use(kernels.Portable))
	plain := *portable
	defer func() { *portable = plain }()
	for _, lanes := range []int{4, 8, 16} {
		words := 0
		checked := func(k kernel, r int) kernel {
			return func(p *pass) {
				if words += p.run * p.blocks * r << r; p.run%lanes != 0 {
					t.Fatalf("a run of %d words for vectors of %d words", p.run, lanes)
				}
				k(p)
			}
		}
		portable.lanes = lanes
		for r := 1; r <= maxRadix; r++ {
			portable.forward[r], portable.forwardLast[r] = checked(plain.forward[r], r), checked(plain.forwardLast[r], r)
			portable.inverse[r], portable.inverseLast[r] = checked(plain.inverse[r], r), checked(plain.inverseLast[r], r)
		}
		rng := rand.New(rand.NewPCG(7, uint64(lanes)))
		for width := 1; width <= 21; width++ {
			testMatrix(t, rng, fields[width%2], width, 4+rng.IntN(7), rng.IntN(3), Order(rng.IntN(2)), each)
		}
		work := func(width int) int {
			words = 0
			testMatrix(t, rng, fields[0], width, 11, 1, Reversed, each)
			return words
		}
		if half, full := work(lanes/2), work(lanes); 4*half > 3*full {
			t.Errorf("%d lanes: half a vector of columns takes %d words, and a whole vector %d", lanes, half, full)
		}
	}
}
