package keccak

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/internal/guard"
	"rpp-node/prover/platform/kernels"
)

// sum256Words is the reference for the batch functions: Sum256 of the bytes of the words.
func sum256Words(message []uint32) []uint32 {
	var b []byte
	for _, w := range message {
		b = binary.LittleEndian.AppendUint32(b, w)
	}
	sum, out := Sum256(b), make([]uint32, DigestWords)
	for i := range out {
		out[i] = binary.LittleEndian.Uint32(sum[4*i:])
	}
	return out
}

// fencedWords returns n random words with an inaccessible page on the given side.
func fencedWords(t *testing.T, rng *rand.Rand, side guard.Side, n int) []uint32 {
	v, fill := make([]uint32, n), edges(rng)
	for i := range v {
		v[i] = fill()
	}
	return guard.Copy(t, side, v)
}

// checkSum256Segments compares the digests of random leaves with the reference. An access
// outside the segments or the digests faults.
func checkSum256Segments(t *testing.T, rng *rand.Rand, leaves int, widths ...int) {
	t.Helper()
	side := guard.Sides[rng.IntN(len(guard.Sides))]
	var segments []Segment
	for _, w := range widths {
		stride := w + rng.IntN(3)
		segments = append(segments, Segment{fencedWords(t, rng, side, max(0, (leaves-1)*stride+w)), w, stride})
	}
	dst := fencedWords(t, rng, side, leaves*DigestWords)
	Sum256Segments(dst, segments)
	for i := range leaves {
		var leaf []uint32
		for _, s := range segments {
			leaf = append(leaf, s.Words[i*s.Stride:][:s.Width]...)
		}
		if got, want := dst[i*DigestWords:][:DigestWords], sum256Words(leaf); !slices.Equal(got, want) {
			t.Fatalf("%s: %d leaves of %v words: digest %d is %x, want %x", kernels.Active(), leaves, widths, i, got, want)
		}
	}
}

func checkSum256Pairs(t *testing.T, rng *rand.Rand, pairs int) {
	t.Helper()
	side := guard.Sides[rng.IntN(len(guard.Sides))]
	src, dst := fencedWords(t, rng, side, 2*DigestWords*pairs), fencedWords(t, rng, side, DigestWords*pairs)
	Sum256Pairs(dst, src)
	for i := range pairs {
		want := sum256Words(src[2*DigestWords*i:][:2*DigestWords])
		if got := dst[DigestWords*i:][:DigestWords]; !slices.Equal(got, want) {
			t.Fatalf("%s: digest %d of %d is %x, want %x", kernels.Active(), i, pairs, got, want)
		}
	}
}

// TestSum256Segments puts the padding at every place of the first three blocks, and divides
// leaves among segments at arbitrary places.
func TestSum256Segments(t *testing.T) {
	eachSet(t, func(t *testing.T) {
		rng := rand.New(rand.NewPCG(13, 14))
		checkSum256Segments(t, rng, 3)
		for width := range 3*blockWords + 2 {
			for _, leaves := range []int{1, maxStates, maxStates + 3} {
				checkSum256Segments(t, rng, leaves, width)
			}
		}
		for _, widths := range [][]int{
			{mostWords}, {mostWords + 35}, {blockWords, 0}, {0, blockWords}, {1, blockWords - 1}, {blockWords + 1, 0}, {33, 35},
		} {
			checkSum256Segments(t, rng, maxStates+1, widths...)
		}
		for range 300 {
			widths := make([]int, 1+rng.IntN(4))
			for i := range widths {
				widths[i] = rng.IntN(120)
			}
			checkSum256Segments(t, rng, rng.IntN(2*maxStates+2), widths...)
		}
	})
}

func TestSum256Pairs(t *testing.T) {
	eachSet(t, func(t *testing.T) {
		rng := rand.New(rand.NewPCG(15, 16))
		for pairs := range 3*maxStates + 2 {
			checkSum256Pairs(t, rng, pairs)
		}
		checkSum256Pairs(t, rng, 65*maxStates+3)
	})
}

// FuzzSum256 compares every kernel set with Sum256 on shapes that the fuzzer chooses.
func FuzzSum256(f *testing.F) {
	f.Add(uint64(1), uint8(9), uint8(34), uint8(33))
	f.Add(uint64(2), uint8(8), uint8(67), uint8(1))
	f.Fuzz(func(t *testing.T, seed uint64, leaves, width0, width1 uint8) {
		eachSet(t, func(t *testing.T) {
			rng, n := rand.New(rand.NewPCG(seed, 3)), int(leaves)%40
			checkSum256Segments(t, rng, n, int(width0))
			checkSum256Segments(t, rng, n, int(width0), int(width1))
			checkSum256Pairs(t, rng, n)
		})
	})
}
