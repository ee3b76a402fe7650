package poseidon2

import (
	"unsafe"

	"golang.org/x/sys/cpu"

	"rpp-node/prover/field"
	"rpp-node/prover/poseidon2/internal/plan"
)

// hasIFMA selects the AVX-512 kernels that multiply integers of 52 bits. Processors that have
// AVX-512 without IFMA (before Ice Lake) run the narrow AVX-512 kernels. Tests clear it to run
// those kernels on later processors too.
var hasIFMA = cpu.X86.HasAVX512IFMA

// ifma reports whether the IFMA kernels run.
func ifma() bool { return avx512() && hasIFMA }

func kernelsOf(name plan.Name) kernelSet {
	return map[plan.Name]kernelSet{
		"KB16": {permuteKB16AVX512, permuteFewKB16AVX512, permuteKB16AVX2, permuteNarrowKB16AVX512, permuteFloatKB16AVX512},
		"KB24": {permuteKB24AVX512, permuteFewKB24AVX512, permuteKB24AVX2, permuteNarrowKB24AVX512, permuteFloatKB24AVX512},
		"BB16": {permuteBB16AVX512, permuteFewBB16AVX512, permuteBB16AVX2, permuteNarrowBB16AVX512, permuteFloatBB16AVX512},
		"BB24": {permuteBB24AVX512, permuteFewBB24AVX512, permuteBB24AVX2, permuteNarrowBB24AVX512, permuteFloatBB24AVX512},
	}[name]
}

//go:noescape
func permuteKB16AVX2(words, constants *uint32, count int, want uint64, full, partial int)

//go:noescape
func permuteKB16AVX512(words *uint32, table *uint64, want uint64)

//go:noescape
func permuteKB24AVX2(words, constants *uint32, count int, want uint64, full, partial int)

//go:noescape
func permuteKB24AVX512(words *uint32, table *uint64, want uint64)

//go:noescape
func permuteBB16AVX2(words, constants *uint32, count int, want uint64, full, partial int)

//go:noescape
func permuteBB16AVX512(words *uint32, table *uint64, want uint64)

//go:noescape
func permuteBB24AVX2(words, constants *uint32, count int, want uint64, full, partial int)

//go:noescape
func permuteBB24AVX512(words *uint32, table *uint64, want uint64)

//go:noescape
func permuteFewKB16AVX512(words *uint32, table *uint64, want uint64)

//go:noescape
func permuteFewKB24AVX512(words *uint32, table *uint64, want uint64)

//go:noescape
func permuteFewBB16AVX512(words *uint32, table *uint64, want uint64)

//go:noescape
func permuteFewBB24AVX512(words *uint32, table *uint64, want uint64)

//go:noescape
func permuteNarrowKB16AVX512(words, constants *uint32, count int, want uint64, full, partial int)

//go:noescape
func permuteNarrowKB24AVX512(words, constants *uint32, count int, want uint64, full, partial int)

//go:noescape
func permuteNarrowBB16AVX512(words, constants *uint32, count int, want uint64, full, partial int)

//go:noescape
func permuteNarrowBB24AVX512(words, constants *uint32, count int, want uint64, full, partial int)

//go:noescape
func permuteFloatKB16AVX512(words *uint32, table *float64, blocks, first, groups int)

//go:noescape
func permuteFloatKB24AVX512(words *uint32, table *float64, blocks, first, groups int)

//go:noescape
func permuteFloatBB16AVX512(words *uint32, table *float64, blocks, first, groups int)

//go:noescape
func permuteFloatBB24AVX512(words *uint32, table *float64, blocks, first, groups int)

// swapControlAVX512 sets MXCSR. Only tests call it.
func swapControlAVX512(control uint32) (old uint32)

//go:noescape
func loadRows16AVX512(words, rows *uint32, stride uintptr)

//go:noescape
func loadRows8AVX512(words, rows *uint32, stride uintptr)

//go:noescape
func storeDigestsAVX512(digests, words *uint32)

//go:noescape
func transposeAVX2(dst, src *uint32, dstStride, srcStride int)

func transpose(dst, src *uint32, dstStride, srcStride int) {
	transposeAVX2(dst, src, dstStride, srcStride)
}

//go:noescape
func fetchBlockAVX2(at uintptr)

//go:noescape
func fetchBlockAVX512(at uintptr)

// fetch prefetches, of the Lanes rows from row on, as much as a block of each has: in the
// order of memory, and as far into them as used is into a row. The loads' own prefetching comes too late for
// the first lines of a row, and short rows have no others.
func (s *Segment) fetch(row, used int) {
	next := row*s.Stride + used*Lanes
	if next >= len(s.Values) {
		return
	}
	if at := uintptr(unsafe.Pointer(&s.Values[next])); avx512() {
		fetchBlockAVX512(at)
	} else {
		fetchBlockAVX2(at)
	}
}

// loadWide is kernelSet.load.
func (s *states) loadWide(rate int, rows *field.Elem, stride int) {
	first, step := (*uint32)(rows), uintptr(stride)*unsafe.Sizeof(*rows)
	if rate == 16 {
		loadRows16AVX512(&s[0], first, step)
	} else {
		loadRows8AVX512(&s[0], first, step)
	}
}

// storeWide is storeDigests.
func (s *states) storeWide(dst []field.Elem) { storeDigestsAVX512((*uint32)(&dst[0]), &s[0]) }

// narrowEstimates says whether the narrow kernels estimate the quotients of their full rounds.
const narrowEstimates = true
