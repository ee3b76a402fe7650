//width:both

package field

import "math/rand/v2"

// randomWord is uniform below the modulus.
func randomWord(rng *rand.Rand, f *Field) Word { return Word(rng.Uint64N(uint64(f.p))) }

// operands are the extreme elements, then random ones.
func operands(f *Field, count int) []Elem {
	out := extremes(f)
	rng := rand.New(rand.NewPCG(uint64(f.p), 1))
	for len(out) < count {
		out = append(out, Elem(randomWord(rng, f)))
	}
	return out
}

func primeFactors(n uint64) map[uint64]bool {
	out := map[uint64]bool{}
	for q := uint64(2); q*q <= n; q++ {
		for n%q == 0 {
			out[q] = true
			n /= q
		}
	}
	if n > 1 {
		out[n] = true
	}
	return out
}
