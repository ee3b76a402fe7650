package keccak

import "rpp-node/prover/platform/kernels"

//go:generate go run ./internal/gen

//go:noescape
func permuteAVX512(dst, src *uint64)

//go:noescape
func absorbAVX512(state *uint64, rows *uint32, stride, words int)

//go:noescape
func squeezeAVX512(dst *uint32, state *uint64)

//go:noescape
func compressAVX512(dst, src *uint32, groups int)

//go:noescape
func permuteAVX2(state *uint64)

//go:noescape
func absorb256AVX512(state *uint64, rows *uint32, stride, words int)

//go:noescape
func compress256AVX512(dst, src *uint32, groups int)

// absorbPadding absorbs a block that holds only padding. It ends a message of Keccak-256
// whose length is a multiple of the rate.
func (s *states) absorbPadding() {
	switch s.set {
	case kernels.AVX512:
		s.pad()
		permuteAVX512(&s.words()[0], &s.words()[0])
	case kernels.AVX2:
		s.padSliced(0)
		permuteSlicedAVX2(&s.words()[0], digestRows, nil, 0)
	default:
		s.pad()
		Permute(s.one())
	}
}

// absorb takes up a number of words, at least one, from rows at that stride, one row for
// each state. Only a leaf's last call may have an incomplete block, which
// Keccak-256 pads.
func (s *states) absorb(rows []uint32, stride, words int) {
	rows = rows[:(s.count()-1)*stride+words]
	switch {
	case s.set == kernels.AVX512 && s.mode == keccak256:
		absorb256AVX512(&s.words()[0], &rows[0], stride, words)
	case s.set == kernels.AVX512:
		absorbAVX512(&s.words()[0], &rows[0], stride, words)
	case s.set == kernels.AVX2:
		s.absorbSliced([]Segment{{rows, words, stride}}, 0, words, false)
	default:
		s.mode.absorbOne(s.one(), rows)
	}
}

// squeeze writes a digest for each state.
func (s *states) squeeze(dst []uint32) {
	dst = dst[:s.count()*DigestWords]
	switch s.set {
	case kernels.AVX512:
		squeezeAVX512(&dst[0], &s.words()[0])
	case kernels.AVX2:
		squeezeAVX2(&dst[0], &s.words()[0])
	default:
		squeezeOne(dst, s.one())
	}
}

// compress hashes pairs whose number is a positive multiple of that of the states.
func (s *states) compress(dst, src []uint32) {
	groups := len(dst) / DigestWords / s.count()
	src = src[:2*len(dst)]
	switch {
	case s.set == kernels.AVX512 && s.mode == keccak256:
		compress256AVX512(&dst[0], &src[0], groups)
	case s.set == kernels.AVX512:
		compressAVX512(&dst[0], &src[0], groups)
	case s.set == kernels.AVX2:
		s.compressSliced(dst, src)
	default:
		s.mode.compressEach(dst, src)
	}
}

func permuteBatch(dst, src *[25][Batch]uint64) {
	switch kernels.Active() {
	case kernels.AVX512:
		permuteAVX512(&dst[0][0], &src[0][0])
	case kernels.AVX2:
		var s [2][25][4]uint64 // the states and the kernel's scratch
		for half := 0; half < Batch; half += 4 {
			for i := range s[0] {
				copyLanes(&s[0][i], (*[4]uint64)(src[i][half:]))
			}
			permuteAVX2(&s[0][0][0])
			for i := range s[0] {
				copyLanes((*[4]uint64)(dst[i][half:]), &s[0][i])
			}
		}
	default:
		permuteEach(dst, src)
	}
}

// copyLanes copies in two halves, because the compiler calls memmove for larger arrays that may overlap.
func copyLanes(dst, src *[4]uint64) {
	*(*[2]uint64)(dst[:]) = [2]uint64(src[:])
	*(*[2]uint64)(dst[2:]) = [2]uint64(src[2:])
}
