package keccak

import (
	"golang.org/x/sys/cpu"

	"rpp-node/prover/platform/kernels"
)

// hasSHA3 selects the rounds that use the SHA-3 instructions. The kernels read it.
var hasSHA3 = cpu.ARM64.HasSHA3

// permuteNEON permutes two adjacent states whose lanes lie stride bytes apart.
//
//go:noescape
func permuteNEON(dst, src *uint64, stride int)

//go:noescape
func absorbNEON(state *uint64, rows *uint32, stride, words int)

//go:noescape
func absorb256NEON(state *uint64, rows *uint32, stride, words int)

//go:noescape
func squeezeNEON(dst *uint32, state *uint64)

//go:noescape
func compressNEON(dst, src *uint32, groups int)

//go:noescape
func compress256NEON(dst, src *uint32, groups int)

// neonStates is the number of states in NEON's registers.
const neonStates = 2

// absorbPadding absorbs a block that holds only padding.
func (s *states) absorbPadding() {
	s.pad()
	if s.set == kernels.NEON {
		permuteNEON(&s.words()[0], &s.words()[0], 8*neonStates)
	} else {
		Permute(s.one())
	}
}

// absorb takes up a number of words, at least one, from rows at that stride, one row for
// each state. Only a leaf's last call may have an incomplete block, which Keccak-256 pads.
func (s *states) absorb(rows []uint32, stride, words int) {
	rows = rows[:(s.count()-1)*stride+words]
	switch {
	case s.set != kernels.NEON:
		s.mode.absorbOne(s.one(), rows)
	case s.mode == keccak256:
		absorb256NEON(&s.words()[0], &rows[0], stride, words)
	default:
		absorbNEON(&s.words()[0], &rows[0], stride, words)
	}
}

// squeeze writes a digest for each state.
func (s *states) squeeze(dst []uint32) {
	dst = dst[:s.count()*DigestWords]
	if s.set == kernels.NEON {
		squeezeNEON(&dst[0], &s.words()[0])
	} else {
		squeezeOne(dst, s.one())
	}
}

// compress hashes pairs whose number is a positive multiple of that of the states.
func (s *states) compress(dst, src []uint32) {
	groups := len(dst) / DigestWords / neonStates
	src = src[:2*len(dst)]
	switch {
	case s.set != kernels.NEON:
		s.mode.compressEach(dst, src)
	case s.mode == keccak256:
		compress256NEON(&dst[0], &src[0], groups)
	default:
		compressNEON(&dst[0], &src[0], groups)
	}
}

func permuteBatch(dst, src *[25][Batch]uint64) {
	if kernels.Active() != kernels.NEON {
		permuteEach(dst, src)
		return
	}
	for i := 0; i < Batch; i += neonStates {
		permuteNEON(&dst[0][i], &src[0][i], 8*Batch)
	}
}

func (s *states) leavesInPlace([]Segment, int) bool { return false }
