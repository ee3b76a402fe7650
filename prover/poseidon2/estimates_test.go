package poseidon2

import (
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/field"
)

// Estimates are worst where all 49 terms of a row of the matrix err the same way: in states of one
// word. These go through both ends of the upper halves, which is all that an estimate looks at.
func TestEstimatesAtTheirWorst(t *testing.T) {
	everySet(t, func(t *testing.T) {
		rng := rand.New(rand.NewPCG(3, 4))
		for name, p := range instances {
			prime := p.f.Modulus()
			for range 32 {
				var states [][]field.Elem
				for l := range Lanes {
					word := min(rng.Uint32N(prime)&^0xffff|uint32(l%2*0xffff), prime-1)
					states = append(states, slices.Repeat([]field.Elem{field.Elem(word)}, p.width))
				}
				got := sideBySide(p, states)
				p.PermuteLanes(got)
				for _, s := range states {
					p.Permute(s)
				}
				if want := sideBySide(p, states); !slices.Equal(got, want) {
					t.Fatalf("%s: %d\nwant %d", name, got, want)
				}
			}
		}
	})
}

// An element of a full round is its word less the multiple of p that its estimate names. For any
// constant and any error of the estimate, that is within the (-p, p) that an S-box takes.
func TestEstimatedConstants(t *testing.T) {
	const (
		unit  = 1 << 9 // of an estimate, for p
		worst = 49 * 102 / 100
	)
	rng := rand.New(rand.NewPCG(5, 6))
	for name, perm := range instances {
		p := int64(perm.f.Modulus())
		edges := []int64{0, 1, p / 2, p/2 + 1, p - 1}
		for i := range 1000 {
			c, sum := rng.Int64N(p), []int64{-49 * p, 49 * p, rng.Int64N(98*p) - 49*p}[rng.IntN(3)]
			if i%4 == 0 {
				c = edges[rng.IntN(len(edges))]
			}
			word, estimate := perm.arranged.Estimated(uint32(c))
			for _, off := range []int64{-worst - 1, worst + 1} {
				q := uint16(sum*unit/p+off+int64(estimate)) / unit
				x := int64(int32(uint32(sum) + word - uint32(q)*uint32(p)))
				if (x-sum-c)%p != 0 || 100*max(x, -x) > 61*p {
					t.Fatalf("%s: %d + %d becomes %d", name, sum, c, x)
				}
			}
		}
	}
}
