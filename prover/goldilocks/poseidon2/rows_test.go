package poseidon2

import (
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/platform/kernels"
)

func everySet(t *testing.T, test func(t *testing.T, rng *rand.Rand)) {
	defer kernels.Use(kernels.Active())
	for _, set := range kernels.Supported() {
		kernels.Use(set)
		t.Run(set.String(), func(t *testing.T) { test(t, rand.New(rand.NewPCG(1, 2))) })
	}
}

// edges are the elements whose halves are extreme as unsigned or as signed numbers.
var edges = []field.Elem{
	0, 1, modulus - 1, modulus - 2, 1<<32 - 1, 1 << 32, 1 << 31, 1<<31 - 1, 1 << 63, 1<<63 - 1,
	1<<63 | 1<<31, 1<<63 | 1<<31 - 1, 1<<63 - 1<<31, modulus / 2, modulus/2 + 1,
}

// mixed returns n elements, half of which are edges.
func mixed(rng *rand.Rand, n int) []field.Elem {
	out := make([]field.Elem, n)
	for i := range out {
		if out[i] = field.Elem(rng.Uint64N(modulus)); rng.IntN(2) == 0 {
			out[i] = edges[rng.IntN(len(edges))]
		}
	}
	return out
}

// portableSponge is Sponge on the portable permutation.
func portableSponge(p *Perm, input []field.Elem, rate int) []field.Elem {
	state := make([]field.Elem, p.width)
	for block := range slices.Chunk(input, rate) {
		copy(state, block)
		p.permutePortable(state)
		canonicalize(state)
	}
	return state[:DigestLen]
}

// checkRows hashes n random rows that have parts of the given widths.
func checkRows(t *testing.T, rng *rand.Rand, p *Perm, rate, n int, parts ...int) {
	t.Helper()
	var segments []Segment
	for _, width := range parts {
		stride := width + rng.IntN(3)
		segments = append(segments, Segment{mixed(rng, max(n-1, 0)*stride+width), width, stride})
	}
	got := mixed(rng, n*DigestLen)
	p.SpongeRows(got, rate, segments)
	for i := range n {
		var row []field.Elem
		for _, s := range segments {
			row = append(row, s.row(i)...)
		}
		if got, want := got[i*DigestLen:][:DigestLen], portableSponge(p, row, rate); !slices.Equal(got, want) {
			t.Fatalf("width %d, rate %d, parts %d, row %d of %d: %x, want %x", p.width, rate, parts, i, n, got, want)
		}
	}
}

func TestSpongeRows(t *testing.T) {
	everySet(t, func(t *testing.T, rng *rand.Rand) {
		for _, width := range widths {
			p, rate := New(field.Goldilocks, width), width-capacity
			for columns := range 3*rate + 2 {
				checkRows(t, rng, p, rate, 17, columns)
			}
			for _, n := range []int{0, 1, 7, 8, 15, 16, 20, 63, 108, 127, 128, 129, 132, 275} {
				checkRows(t, rng, p, rate, n, rate+1)
			}
			for rate := 1; rate <= width; rate++ {
				checkRows(t, rng, p, rate, 16, rng.IntN(6), 0, 1, rng.IntN(12))
			}
			checkRows(t, rng, p, rate, 141, 3, rate, 2)
			checkRows(t, rng, p, rate, 16)
		}
	})
}

func TestCompressPairs(t *testing.T) {
	everySet(t, func(t *testing.T, rng *rand.Rand) {
		for _, width := range widths {
			p := New(field.Goldilocks, width)
			for _, n := range []int{0, 1, 16, 64, 147} {
				pairs := mixed(rng, 2*n*DigestLen)
				var want []field.Elem
				for pair := range slices.Chunk(pairs, 2*DigestLen) {
					want = append(want, portableSponge(p, pair, width)...)
				}
				if p.CompressPairs(pairs[:len(want)], pairs); !slices.Equal(pairs[:len(want)], want) {
					t.Errorf("width %d: %d pairs that are compressed in place differ from the portable code", width, n)
				}
			}
		}
	})
}

func TestShortSegmentsPanic(t *testing.T) {
	everySet(t, func(t *testing.T, _ *rand.Rand) {
		defer func() {
			if recover() == nil {
				t.Error("a segment that lacks its last element was hashed")
			}
		}()
		const rows, columns = 64, 5
		values := make([]field.Elem, rows*columns)
		New(field.Goldilocks, 8).SpongeRows(make([]field.Elem, rows*DigestLen), 4, []Segment{{values[:len(values)-1], columns, columns}})
	})
}
