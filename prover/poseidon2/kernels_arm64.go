package poseidon2

import "rpp-node/prover/poseidon2/internal/plan"

func kernelsOf(name plan.Name) kernelSet {
	return map[plan.Name]kernelSet{
		"KB16": {narrow: permuteKB16NEON},
		"KB24": {narrow: permuteKB24NEON},
		"BB16": {narrow: permuteBB16NEON},
		"BB24": {narrow: permuteBB24NEON},
	}[name]
}

//go:noescape
func permuteKB16NEON(words, constants *uint32, count int, want uint64, full, partial int)

//go:noescape
func permuteKB24NEON(words, constants *uint32, count int, want uint64, full, partial int)

//go:noescape
func permuteBB16NEON(words, constants *uint32, count int, want uint64, full, partial int)

//go:noescape
func permuteBB24NEON(words, constants *uint32, count int, want uint64, full, partial int)

//go:noescape
func transposeNEON(dst, src *uint32, dstStride, srcStride int)

func transpose(dst, src *uint32, dstStride, srcStride int) {
	transposeNEON(dst, src, dstStride, srcStride)
}

// narrowEstimates says whether the narrow kernels estimate the quotients of their full rounds.
const narrowEstimates = false
