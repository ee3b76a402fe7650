//go:build !amd64 && !arm64

package keccak

func (s *states) absorb(rows []uint32, _, words int) { s.mode.absorbOne(s.one(), rows[:words]) }

func (s *states) absorbPadding() {
	s.pad()
	Permute(s.one())
}

func (s *states) squeeze(dst []uint32) { squeezeOne(dst, s.one()) }

func (s *states) compress(dst, src []uint32) { s.mode.compressEach(dst, src) }

func permuteBatch(dst, src *[25][Batch]uint64) { permuteEach(dst, src) }

func (s *states) leavesInPlace([]Segment, int) bool { return false }
