//width:both

package challenger

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"testing"

	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/kernels"
)

// suites has one hash suite for each challenger that is defined over the fields of this package.
func suites() []merkle.Kind {
	all := []merkle.Kind{merkle.Keccak, merkle.SHA256, merkle.BLAKE3}
	if field.WordBytes == 8 {
		return append(all, merkle.Poseidon2W8, merkle.Poseidon2W12)
	}
	return append(all, merkle.Poseidon2, merkle.Poseidon2W16)
}

// TestSearch compares every source's search with the plain one, from every state of
// the buffers, over ranges of every length.
func TestSearch(t *testing.T) {
	defer kernels.Use(kernels.Active())
	for _, set := range kernels.Supported() {
		kernels.Use(set)
		for _, f := range field.Fields {
			for _, k := range suites() {
				s := newSource(k, f)
				for absorbed := range 288 / field.WordBytes { // two blocks of Keccak-256 and more
					compareSearch(t, s, f, fmt.Sprintf("%s, %s over %s after %d elements", set, k, f.Name(), absorbed), uint64(absorbed))
					s.observe(f.FromUint(uint64(absorbed)))
				}
				s.sample()
				compareSearch(t, s, f, fmt.Sprintf("%s, %s over %s after a sample", set, k, f.Name()), 1)
			}
		}
	}
}

// A puzzle comes from another process, so Solve must refuse one that ends inside an element or is not reduced.
func TestPuzzles(t *testing.T) {
	const bits = 6
	f := field.Fields[0]
	for _, k := range suites() {
		c := Config{Kind: KindOf(k)}
		live := &Live{f: f, s: c.newSource(f)}
		live.Observe("", f.Neg(f.One()), f.Half())
		puzzle := live.Puzzle()
		nonce, err := c.Solve(puzzle, f, bits, 0, 1<<20, 1)
		if want := live.Grind("", bits, 1); err != nil || f.FromUint(uint64(nonce)) != want {
			t.Errorf("%s: nonce %d, want %d: %v", k, nonce, f.Uint(want), err)
		}
		if _, err := c.Solve(puzzle[1:], f, bits, 0, 1, 1); field.ElemWords > 1 && !errors.Is(err, ErrPuzzle) {
			t.Errorf("%s with half an element: %v", k, err)
		}
		puzzle[0], puzzle[1] = math.MaxUint32, math.MaxUint32
		if _, err := c.Solve(puzzle, f, bits, 0, 1, 1); k.Algebraic() && !errors.Is(err, ErrPuzzle) {
			t.Errorf("%s with an unreduced element: %v", k, err)
		}
	}
}

// FuzzSearch compares the searches from states and over ranges of the fuzzer's.
func FuzzSearch(f *testing.F) {
	f.Add([]byte{1, 2, 3, 4, 5, 6, 7, 8}, uint8(3), uint64(77), uint8(2))
	f.Add(make([]byte, 4*34), uint8(0), uint64(39), uint8(1))
	f.Fuzz(func(t *testing.T, input []byte, samples uint8, seed uint64, kind uint8) {
		defer kernels.Use(kernels.Active())
		k := suites()[int(kind)%len(suites())]
		for _, f := range field.Fields {
			s := newSource(k, f)
			for range samples % 20 {
				s.sample()
			}
			for in := input; len(in) >= 4; in = in[4:] {
				s.observe(f.FromUint(uint64(binary.LittleEndian.Uint32(in))))
			}
			for _, set := range kernels.Supported() {
				kernels.Use(set)
				compareSearch(t, s, f, fmt.Sprintf("%s, %s over %s", set, k, f.Name()), seed)
			}
		}
	})
}

func compareSearch(t *testing.T, s source, f *field.Field, what string, seed uint64) {
	t.Helper()
	before := s.clone()
	starts := []uint64{seed % 20, uint64(f.Modulus()) - 40}
	if field.WordBytes == 8 {
		starts = append(starts, 1<<32-3) // the upper half of the witness changes
	}
	for _, from := range starts {
		to := from + seed%40
		for _, n := range []int{1, 4, 7} {
			first := s.search(n)
			first(from, from+uint64(n)) // what came before must not matter
			w, ok := first(from, to)
			want, wantOK := tryEach(s, f, from, to, n)
			if w != want || ok != wantOK {
				t.Fatalf("%s: %d, %v in [%d, %d), want %d, %v", what, w, ok, from, to, want, wantOK)
			}
		}
	}
	if before.sample() != s.clone().sample() {
		t.Fatalf("%s: the search changed the source", what)
	}
}

// tryEach is a search on any source, one integer after another.
func tryEach(s source, f *field.Field, from, to uint64, n int) (uint64, bool) {
	try := s.clone()
	for w := from; w < to; w++ {
		try.copyFrom(s)
		try.observe(f.FromUint(w))
		if try.sampleBits(n) == 0 {
			return w, true
		}
	}
	return 0, false
}

// BenchmarkSearch searches where no witness is.
func BenchmarkSearch(b *testing.B) {
	defer kernels.Use(kernels.Active())
	for _, k := range suites() {
		for _, set := range kernels.Supported() {
			b.Run(fmt.Sprintf("%s/%s", k, set), func(b *testing.B) {
				kernels.Use(set)
				s := newSource(k, field.Fields[0])
				s.observeDigest(&merkle.Digest{1})
				first, from := s.search(30), uint64(0)
				for b.Loop() {
					from += grindChunk
					if _, ok := first(from, from+grindChunk); ok {
						b.Fatal("a witness of 30 bits")
					}
				}
				b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*grindChunk), "ns/witness")
			})
		}
	}
}
