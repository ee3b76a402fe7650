package bytehash

import (
	"slices"

	"rpp-node/prover/platform/kernels"
)

//go:generate go run ./internal/gen

//go:noescape
func gatherAVX2(dst, rows *uint32, stride, words int)

//go:noescape
func blake3AVX2(dst, from, rows *uint32, stride, blocks, chunk int, first, last, lastBytes uint32)

//go:noescape
func blake3AVX512(dst, from, rows *uint32, stride, blocks, chunk int, first, last, lastBytes uint32)

//go:noescape
func sha256AVX2(dst, from, rows *uint32, stride, blocks int, last *schedule)

//go:noescape
func sha256ExtensionAVX2(dst, from, rows *uint32, stride, blocks int, last *schedule)

// featuresAVX2 returns register EBX of CPUID's leaf 7, which every CPU with AVX2 has.
func featuresAVX2() uint32

// hasExtension reports whether the CPU has SHA-NI, which x/sys/cpu does not detect. Only tests change it.
var hasExtension = slices.Contains(kernels.Supported(), kernels.AVX2) && featuresAVX2()&(1<<29) != 0

// kernel selects the code that hashes a number of messages with SHA-256 or BLAKE3. Its batch is not larger
// than that number.
func (h Hash) kernel(messages int) kernel {
	switch set := kernels.Active(); {
	case set != kernels.AVX2 && set != kernels.AVX512, messages < Batch:
		return library
	case h == BLAKE3 && set == kernels.AVX512 && messages >= wideBatch:
		return blake3Wide
	case h == BLAKE3:
		return blake3Vector
	case hasExtension:
		return sha256Extension
	}
	return sha256Vector
}

// firstWord checks that rows holds a batch of rows of that many words, and returns their address.
func (k kernel) firstWord(rows []uint32, stride, words int) *uint32 {
	_ = rows[(k.batch()-1)*stride+words-1]
	return &rows[0]
}

// gather copies 1 to 16 words of each row to dst, where the rows are pitch words apart. Zeros fill
// each row up to 16 words.
func (k kernel) gather(dst, rows []uint32, stride, words int) {
	k.firstWord(dst, pitch, blockWords)
	k.firstWord(rows, stride, words)
	for i := 0; i < k.batch(); i += Batch {
		gatherAVX2(&dst[i*pitch], &rows[i*stride], stride, words)
	}
}

// compressBLAKE3 compresses at least one block of each row, as part of the chunk with that index. The
// first block has the flags first. The last block has the flags last and a length of lastWords, and
// zeros follow its words. dst may be from.
func (k kernel) compressBLAKE3(dst []uint32, from *chains, rows []uint32, stride, blocks, chunk int, first, last uint32, lastWords int) {
	out := k.firstWord(dst, digestWords, digestWords)
	in := k.firstWord(rows, stride, blocks*blockWords)
	lastBytes := uint32(lastWords * wordBytes)
	if k == blake3Wide {
		blake3AVX512(out, &from[0], in, stride, blocks, chunk, first, last, lastBytes)
	} else {
		blake3AVX2(out, &from[0], in, stride, blocks, chunk, first, last, lastBytes)
	}
}

// compressSHA256 compresses at least one block of each row, and then the block last unless it is nil.
// dst may be from.
func (k kernel) compressSHA256(dst []uint32, from *chains, rows []uint32, stride, blocks int, last *schedule) {
	out := k.firstWord(dst, digestWords, digestWords)
	in := k.firstWord(rows, stride, blocks*blockWords)
	if k == sha256Extension {
		sha256ExtensionAVX2(out, &from[0], in, stride, blocks, last)
	} else {
		sha256AVX2(out, &from[0], in, stride, blocks, last)
	}
}
