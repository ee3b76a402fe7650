package ntt

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/internal/guard"
)

const prime = 1<<64 - 1<<32 + 1

// extremes are the words around which a limb carries or changes its sign.
var extremes = []field.Elem{
	0, 1, 1<<31 - 1, 1 << 31, 1<<32 - 1, 1 << 32, 1<<63 - 1<<31, 1<<63 - 1, 1 << 63, 1<<63 + 1<<31, prime - 1<<32, prime - 2, prime - 1,
}

// extremeMatrix has columns that are constant, that alternate with some period, and that are random, all of extreme words.
func extremeMatrix(rng *rand.Rand, width, log int) []field.Elem {
	m := make([]field.Elem, width<<log)
	pick := func() field.Elem { return extremes[rng.IntN(len(extremes))] }
	for c := range width {
		pair, shape, period := [2]field.Elem{pick(), pick()}, rng.IntN(4), rng.IntN(log)
		for r := range 1 << log {
			m[r*width+c] = [...]field.Elem{pair[0], pair[r&1], pair[r>>period&1], pick()}[shape]
		}
	}
	return m
}

// fmaProbe is a variable, so that the compiler leaves the operation to the processor.
var fmaProbe = [...]float64{0x1.7fffffffp0, 0x1.fffffffcp-2, -0x1.7ffffffcp-1}

// TestExtremeWords has extreme words as the input and as the output of each transform, in matrices that end where
// memory does. The widths have whole tiles, half vectors, pairs and other remainders.
func TestExtremeWords(t *testing.T) {
	if math.FMA(fmaProbe[0], fmaProbe[1], fmaProbe[2]) != 0x1p-64 {
		t.Skip("fused multiply-add is not exact, as on some emulators")
	}
	f, rng := field.Goldilocks, rand.New(rand.NewPCG(7, 40))
	for i, s := range []struct{ width, log int }{{1, 4}, {2, 4}, {2, 5}, {15, 5}, {70, 6}, {10, 7}, {2, 11}, {3, 11}, {13, 11}} {
		width, log, shift := s.width, s.log, extremes[1+rng.IntN(len(extremes)-1)]
		words := extremeMatrix(rng, width, log)
		coeffs, values := slices.Clone(words), slices.Clone(words)
		for c := range width {
			setColumn(coeffs, width, c, interpolateColumn(f, column(words, width, c), Reversed, shift))
			setColumn(values, width, c, evaluateColumn(f, column(words, width, c), shift, log))
		}
		everySet(t, func(t *testing.T) {
			for _, c := range [][2][]field.Elem{{coeffs, words}, {words, values}} {
				m := guard.Copy(t, guard.Sides[i%2], c[0])
				if Evaluate(f, each, m, m, width, log, shift, log); !slices.Equal(m, c[1]) {
					t.Fatalf("2^%d×%d: Evaluate differs", log, width)
				}
				if Interpolate(f, each, m, m, width, log, Reversed, shift); !slices.Equal(m, c[0]) {
					t.Fatalf("2^%d×%d: Interpolate differs", log, width)
				}
			}
		})
	}
}

// TestTallestTile runs the most layers without a reduction, as a matrix of 2^32 rows would. A constant column
// of large halves doubles the limbs on every inverse layer.
func TestTallestTile(t *testing.T) {
	const width, log = 2, maxLayers
	f, rng := field.Goldilocks, rand.New(rand.NewPCG(7, 41))
	values := random(rng, f, width<<log)
	setColumn(values, width, 0, slices.Repeat([]field.Elem{prime - 2}, 1<<log))
	want := slices.Clone(values)
	Extend(f, each, want, width, log, 0, Reversed, f.One(), f.Generator())
	everySet(t, func(t *testing.T) {
		got := slices.Clone(values)
		whole := &transform{f: f, each: each, width: width, log: log, top: log}
		whole.evaluate([]coset{{got, f.Generator()}}, whole.interpolation(got, got, Reversed, f.One()))
		if !slices.Equal(got, want) {
			t.Error("one tall tile and many blocks give different values")
		}
	})
}

// TestScale divides by every size up to the two-adicity.
func TestScale(t *testing.T) {
	const width, log = lane, minVectorLog
	f := field.Goldilocks
	words := extremeMatrix(rand.New(rand.NewPCG(7, 42)), width, log)
	everySet(t, func(t *testing.T) {
		w := getWorker(f, log, 1)
		defer w.put()
		w.columns = width
		for n := range 33 {
			got := make([]field.Elem, len(words))
			w.load(view{words, 0, width})
			w.scale(n)
			w.store(view{got, 0, width})
			if f.ScaleVec(got, got, 1<<n); !slices.Equal(got, words) {
				t.Errorf("the division by 2^%d is wrong", n)
			}
		}
	})
}
