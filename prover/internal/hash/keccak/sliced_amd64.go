package keccak

import "rpp-node/prover/platform/kernels"

//go:noescape
func permuteSlicedAVX2(state *uint64, rows int, block *uint32, stride int)

//go:noescape
func absorbAVX2(state *uint64, rows *uint32, stride, words int)

//go:noescape
func absorb256AVX2(state *uint64, rows *uint32, stride, words int)

//go:noescape
func squeezeAVX2(dst *uint32, state *uint64)

// These sets of a state's five rows say which results of a permutation are needed.
const (
	allRows      = 0b11111
	digestRows   = 0b00001
	capacityRows = 0b11000
)

// leavesInPlace absorbs a whole group of leaves without gathering the blocks that straddle segments, and
// reports whether it could. Bit-sliced states can absorb from any lane on, but not from the middle of a lane.
func (s *states) leavesInPlace(segments []Segment, from int) bool {
	if s.set != kernels.AVX2 {
		return false
	}
	words := 0
	for _, seg := range segments {
		if words%2 != 0 && seg.Width > 0 {
			return false
		}
		words += seg.Width
	}
	s.absorbSliced(segments, from, words, true)
	return true
}

// absorbSliced absorbs that number of words of each leaf, and is told whether they end the leaves.
func (s *states) absorbSliced(segments []Segment, from, left int, ends bool) {
	state, filled := s.words(), 0
	for _, seg := range segments {
		for at := 0; at < seg.Width; {
			n := min(seg.Width-at, blockWords-filled)
			lane, rows := &state[filled/2*maxStates], &seg.Words[from*seg.Stride+at]
			if s.mode == keccak256 {
				absorb256AVX2(lane, rows, seg.Stride, n)
			} else {
				absorbAVX2(lane, rows, seg.Stride, n)
			}
			if at, filled, left = at+n, filled+n, left-n; filled < blockWords && left > 0 {
				continue
			}
			needed := allRows
			switch {
			case filled < blockWords:
				s.padSliced(filled)
				needed = digestRows
			case s.mode == overwriting && left >= blockWords:
				needed = capacityRows
			case s.mode == overwriting && left == 0 && ends:
				needed = digestRows
			}
			permuteSlicedAVX2(&state[0], needed, rows, seg.Stride)
			filled = 0
		}
	}
}

// compressSliced is compress for AVX2. Both modes start from a zero state, so both overwrite it with the pair of digests.
func (s *states) compressSliced(dst, src []uint32) {
	const pairWords = 2 * DigestWords
	state := s.words()
	for ; len(dst) > 0; dst, src = dst[maxStates*DigestWords:], src[maxStates*pairWords:] {
		absorbAVX2(&state[0], &src[0], pairWords, pairWords)
		clear(state[pairWords/2*maxStates:])
		s.padSliced(pairWords)
		permuteSlicedAVX2(&state[0], digestRows, &src[0], pairWords)
		squeezeAVX2(&dst[0], &state[0])
	}
}

// padSliced adds Keccak-256's padding after a number of words. The sponge over lanes has no padding.
func (s *states) padSliced(words int) {
	if s.mode != keccak256 {
		return
	}
	for _, bit := range [...]int{32 * words, 32*blockWords - 1} {
		lane, slice, place := bit/64, bit%4, bit%64/4
		vector := s.words()[lane*maxStates+4*slice:]
		vector[place/8] ^= 0xff << (place % 8 * 8)
		vector[2+place/8] ^= 0xff << (place % 8 * 8)
	}
}
