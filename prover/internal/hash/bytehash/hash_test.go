package bytehash

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/internal/guard"
	"rpp-node/prover/platform/kernels"
	"rpp-node/prover/platform/testenv"
)

var hashNames = [...]string{Keccak256: "keccak-256", SHA256: "sha256", BLAKE3: "blake3"}

// eachKernel calls run for every hash, with every kernel that this CPU has for it.
func eachKernel(run func(name string, h Hash)) {
	defer kernels.Use(kernels.Active())
	for _, set := range kernels.Supported() {
		kernels.Use(set)
		name := func(h Hash) string { return hashNames[h] + "/" + set.String() }
		run(name(Keccak256), Keccak256)
		run(name(BLAKE3), BLAKE3)
		withEachSHA256(func(suffix string) { run(name(SHA256)+suffix, SHA256) })
	}
}

func testEachKernel(t *testing.T, test func(t *testing.T, h Hash, rng *rand.Rand)) {
	eachKernel(func(name string, h Hash) {
		t.Run(name, func(t *testing.T) { test(t, h, rand.New(rand.NewPCG(1, 2))) })
	})
}

func randomWords(rng *rand.Rand, n int) []uint32 {
	words := make([]uint32, n)
	for i := range words {
		words[i] = rng.Uint32()
	}
	return words
}

func bytesOf(words []uint32) (b []byte) {
	for _, w := range words {
		b = binary.LittleEndian.AppendUint32(b, w)
	}
	return b
}

// lengths lists numbers of words around the ends of the first blocks, and of BLAKE3's chunks and subtrees.
func lengths() (all []int) {
	for n := range 3*blockWords + 2 {
		all = append(all, n)
	}
	for _, chunks := range []int{1, 2, 3, 4, 5, 7, 8, 9} {
		for _, extra := range []int{-2, -1, 0, 1, blockWords} {
			all = append(all, chunks*chunkBlocks*blockWords+extra)
		}
	}
	return all
}

// checkSegments compares Segments with Sum.
func checkSegments(t *testing.T, h Hash, dst []uint32, segments []Segment) {
	t.Helper()
	h.Segments(dst, segments)
	for i := range len(dst) / digestWords {
		var message []uint32
		var widths []int
		for _, s := range segments {
			message, widths = append(message, s.Words[i*s.Stride:][:s.Width]...), append(widths, s.Width)
		}
		if got, want := bytesOf(dst[digestWords*i:][:digestWords]), h.Sum(bytesOf(message)); !slices.Equal(got, want[:]) {
			t.Fatalf("widths %v: digest %d of %d is %x, want %x", widths, i, len(dst)/digestWords, got, want)
		}
	}
}

func TestKnownDigests(t *testing.T) {
	for h, want := range map[Hash]string{
		Keccak256: "4e03657aea45a94fc7d47ba826c8d667c0d1e6e33a64a036ec44f58fa12d6c45",
		SHA256:    "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad",
		BLAKE3:    "6437b3ac38465133ffb63b75273a8db548c558465d79db03fd359c6cd5bd9d85",
	} {
		if got := h.Sum([]byte("abc")); hex.EncodeToString(got[:]) != want {
			t.Errorf("%s of abc is %x, want %s", hashNames[h], got, want)
		}
	}
}

// The rows and the digests begin, or end, where memory does, so no kernel may touch anything beside them.
func TestRowsOfEveryLength(t *testing.T) {
	testenv.Long(t)
	testEachKernel(t, func(t *testing.T, h Hash, rng *rand.Rand) {
		for _, width := range lengths() {
			for _, side := range guard.Sides {
				for _, batch := range []int{Batch, wideBatch} {
					n, stride := batch+rng.IntN(3), width+rng.IntN(2)
					rows := guard.Copy(t, side, randomWords(rng, (n-1)*stride+width))
					checkSegments(t, h, guard.Copy(t, side, make([]uint32, n*digestWords)), []Segment{{Words: rows, Width: width, Stride: stride}})
				}
			}
		}
	})
}

func TestSeveralSegments(t *testing.T) {
	testenv.Long(t)
	testEachKernel(t, func(t *testing.T, h Hash, rng *rand.Rand) {
		all := lengths()
		for range 300 {
			n := rng.IntN(3 * wideBatch)
			var segments []Segment
			for left := all[rng.IntN(len(all))]; left > 0; {
				width := rng.IntN(min(left, []int{3, 40, 700}[rng.IntN(3)]) + 1)
				segments = append(segments, Segment{Words: randomWords(rng, n*width), Width: width, Stride: width})
				left -= width
			}
			checkSegments(t, h, make([]uint32, n*digestWords), segments)
		}
	})
}

func TestPairs(t *testing.T) {
	testEachKernel(t, func(t *testing.T, h Hash, rng *rand.Rand) {
		for n := 1; n <= 3*wideBatch; n++ {
			for _, side := range guard.Sides {
				src, dst := guard.Copy(t, side, randomWords(rng, n*blockWords)), guard.Copy(t, side, make([]uint32, n*digestWords))
				h.Pairs(dst, src)
				for i := range n {
					if got, want := bytesOf(dst[digestWords*i:][:digestWords]), h.Sum(bytesOf(src[blockWords*i:][:blockWords])); !slices.Equal(got, want[:]) {
						t.Fatalf("digest %d of %d is %x, want %x", i, n, got, want)
					}
				}
			}
		}
	})
}

func TestTail64(t *testing.T) {
	testEachKernel(t, func(t *testing.T, h Hash, rng *rand.Rand) {
		for _, n := range []int{0, 8, 12, 14, 16, 30, 32, 34, 254, 256} {
			prefix, upper := randomWords(rng, n), rng.Uint32()
			var ends [Batch]uint32
			words := [Batch]uint32(randomWords(rng, Batch))
			h.NewTail64(bytesOf(prefix), upper).Ends(&ends, &words)
			for k, w := range words {
				sum := h.Sum(bytesOf(append(prefix, w, upper)))
				if want := binary.LittleEndian.Uint32(sum[28:]); ends[k] != want {
					t.Fatalf("prefix of %d words: digest %d ends in %#x, want %#x", n, k, ends[k], want)
				}
			}
		}
	})
}

func TestTail(t *testing.T) {
	testEachKernel(t, func(t *testing.T, h Hash, rng *rand.Rand) {
		for _, n := range lengths() {
			prefix := randomWords(rng, n)
			tail := h.NewTail(bytesOf(prefix))
			for batch := range 3 { // a batch must not depend on the batches before it
				var ends [Batch]uint32
				words := [Batch]uint32(randomWords(rng, Batch))
				tail.Ends(&ends, &words)
				for k, w := range words {
					sum := h.Sum(bytesOf(append(prefix, w)))
					if want := binary.LittleEndian.Uint32(sum[28:]); ends[k] != want {
						t.Fatalf("prefix of %d words, batch %d: digest %d ends in %#x, want %#x", n, batch, k, ends[k], want)
					}
				}
			}
		}
	})
}

func TestWrongShapesPanic(t *testing.T) {
	testEachKernel(t, func(t *testing.T, h Hash, _ *rand.Rand) {
		dst := make([]uint32, Batch*digestWords)
		for name, call := range map[string]func(){
			"short segment":    func() { h.Segments(dst, []Segment{{Words: make([]uint32, 31), Width: 4, Stride: 4}}) },
			"negative stride":  func() { h.Segments(dst, []Segment{{Words: make([]uint32, 32), Width: 4, Stride: -1}}) },
			"part of a digest": func() { h.Segments(dst[1:], nil) },
			"too few pairs":    func() { h.Pairs(dst, dst) },
			"part of a word":   func() { h.NewTail(make([]byte, 5)) },
		} {
			func() {
				defer func() {
					if recover() == nil {
						t.Errorf("%s: no panic", name)
					}
				}()
				call()
			}()
		}
	})
}

func BenchmarkHashes(b *testing.B) {
	const n = 512
	dst := make([]uint32, n*digestWords)
	eachKernel(func(name string, h Hash) {
		run := func(what string, f func()) {
			b.Run(name+"/"+what, func(b *testing.B) {
				for b.Loop() {
					f()
				}
				b.ReportMetric(float64(b.Elapsed())/float64(b.N*n), "ns/message")
			})
		}
		for _, width := range []int{4, 64, 1000} {
			segments := []Segment{{Words: make([]uint32, n*width), Width: width, Stride: width}}
			run(fmt.Sprint("width", width), func() { h.Segments(dst, segments) })
		}
		src := make([]uint32, 2*len(dst))
		run("pairs", func() { h.Pairs(dst, src) })
		tail := h.NewTail(make([]byte, 32))
		var ends, words [Batch]uint32
		run("tail", func() {
			for range n / Batch {
				tail.Ends(&ends, &words)
			}
		})
	})
}
