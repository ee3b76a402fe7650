package ntt

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/goldilocks/field"
)

// fromLimbs is a + b·2^32.
func fromLimbs(a, b int64) field.Elem {
	f := field.Goldilocks
	signed := func(x int64) field.Elem { return f.Sub(field.Elem(max(x, 0)), field.Elem(max(-x, 0))) }
	return f.Add(signed(a), f.Mul(signed(b), 1<<32))
}

// vectorWorker runs a test with a worker of each vector kernel set, for a tile of 16 rows and lane columns.
func vectorWorker(t *testing.T, test func(t *testing.T, w *worker)) {
	everySet(t, func(t *testing.T) {
		if w := getWorker(field.Goldilocks, minVectorLog, 1); w.set != portable {
			w.columns = lane
			test(t, w)
		}
	})
}

// TestFactors checks the bound of the twiddle factors' limbs, on which the generator's proof rests.
func TestFactors(t *testing.T) {
	vectorWorker(t, func(t *testing.T, w *worker) {
		copy(w.p.nodes, extremes)
		w.p.run = len(w.p.nodes)
		w.set.expand(&w.p)
		for i, word := range extremes {
			part := func(j int) int64 { return int64(math.Float64frombits(uint64(w.p.factors[factorElems*i+j]))) }
			if c, d := part(0), part(1); fromLimbs(c, d) != word || part(2) != c+d || max(c, -c, d, -d) > 1<<31+1 {
				t.Errorf("%#x has the parts %d, %d and %d", word, c, d, part(2))
			}
		}
	})
}

// TestLargestLimbs runs the last two layers on limbs of either sign that are as large as the layers before can make them.
func TestLargestLimbs(t *testing.T) {
	const largest = 5 << (32 + maxLayers - 2)
	f := field.Goldilocks
	vectorWorker(t, func(t *testing.T, w *worker) {
		rng := rand.New(rand.NewPCG(7, 43))
		for round := range 100 {
			words := make([]field.Elem, lane<<w.log)
			for i := range words {
				corner := [...][2]int64{{1, 0}, {0, 1}, {-1, 1}, {-1, 0}, {0, -1}, {1, -1}}[rng.IntN(6)]
				a, b := corner[0]*(largest-rng.Int64N(1<<33)), corner[1]*(largest-rng.Int64N(1<<33))
				w.coeffs[i], w.coeffs[w.p.plane+i] = field.Elem(math.Float64bits(float64(a))), field.Elem(math.Float64bits(float64(b)))
				words[i] = fromLimbs(a, b)
			}
			for n := range w.p.nodes {
				w.p.nodes[n] = f.Add(extremes[rng.IntN(len(extremes))], field.Elem(rng.IntN(1<<10)))
			}
			w.p.run = len(w.p.nodes)
			w.set.expand(&w.p)
			k, got := []kind{forwardLast, inverseLast}[round%2], make([]field.Elem, len(words))
			w.sweep(k, 2, w.log, 1, 1, 0, w.buffer(w.coeffs), w.buffer(got))
			w.p.src, w.p.dst = words, words
			portable.kernels[k](&w.p)
			if !slices.Equal(got, words) {
				t.Fatalf("round %d differs from the portable kernel", round)
			}
		}
	})
}
