package keccak

import (
	"unsafe"

	"rpp-node/prover/platform/kernels"
)

// maxStates is the largest number of states that a kernel takes at once.
const maxStates = 16

// A mode selects the hash that states compute.
type mode uint8

const (
	// overwriting is Sponge: a block replaces lanes, and there is no padding.
	overwriting mode = iota
	// keccak256 is Sum256: a block is added to the lanes, and the message is padded.
	keccak256
)

// The padding of Keccak-256 sets the lowest bit after the message and the highest bit of
// the block's last lane.
const (
	firstPadding = 1
	lastPadding  = 1 << 63
)

// states are the states of several leaves that a kernel set permutes together, as many as
// count says.
type states struct {
	set  kernels.Set
	mode mode
	// storage holds the words of the states, from index skip on.
	storage [stateWords + lineWords - 1]uint64
	skip    int
	// block holds a block of each leaf, one leaf after the other.
	block [maxStates * blockWords]uint32
}

// The sizes of the largest number of states and of a cache line, in 64-bit words.
const (
	stateWords = 25 * maxStates
	lineWords  = 8
)

// align makes the words begin on a cache line, so that no vector straddles two lines. It
// is called before the first use, and only affects speed.
func (s *states) align() { s.skip = int(-uintptr(unsafe.Pointer(&s.storage)) / 8 % lineWords) }

// words are the states in the kernels' layout: lane after lane, each with one element for
// every state. With AVX2, each lane is bit-sliced instead.
func (s *states) words() *[stateWords]uint64 { return (*[stateWords]uint64)(s.storage[s.skip:]) }

// count is the number of states.
func (s *states) count() int {
	return [...]int{kernels.Portable: 1, kernels.AVX2: 16, kernels.AVX512: 8, kernels.NEON: 2}[s.set]
}

func (s *states) clear() { clear(s.words()[:25*s.count()]) }

// mostWords bounds what a call of a kernel absorbs of a leaf, because such a call cannot be
// preempted. The AVX2 kernels take only one block in a call.
const mostWords = 256 * blockWords

// leaves absorbs n leaves from that one on. Whole blocks of one segment, and its end if it
// ends the leaf, go from where they lie into the states; a block that straddles segments,
// and all blocks of fewer leaves than there are states, are gathered first.
func (s *states) leaves(segments []Segment, from, n int) {
	if n == s.count() && s.leavesInPlace(segments, from) {
		return
	}
	gathered := 0 // words of each leaf in s.block
	for i, seg := range segments {
		base := from * seg.Stride
		for at := 0; at < seg.Width; {
			left := seg.Width - at
			if gathered == 0 && n == s.count() {
				if i < len(segments)-1 {
					left -= left % blockWords
				}
				if left > 0 {
					left = min(left, mostWords)
					s.absorb(seg.Words[base+at:], seg.Stride, left)
					at += left
					continue
				}
				left = seg.Width - at
			}
			take := min(left, blockWords-gathered)
			gather(s.block[gathered:], seg.Words[base+at:], seg.Stride, take, n)
			at += take
			gathered += take
			if gathered == blockWords {
				s.absorb(s.block[:], blockWords, gathered)
				gathered = 0
			}
		}
	}
	if gathered > 0 {
		s.absorb(s.block[:], blockWords, gathered)
	}
}

// gather copies so many words of some rows to consecutive blocks. Narrow rows, such as salts and quotient
// chunks, are copied in pieces of a fixed size, which is faster than a call of copy for each row.
func gather(blocks, rows []uint32, stride, words, count int) {
	const piece = 4
	if words < piece || words > 3*piece {
		for k := range count {
			copy(blocks[k*blockWords:], rows[k*stride:][:words])
		}
		return
	}
	blocks, rows = blocks[:(count-1)*blockWords+words], rows[:(count-1)*stride+words]
	for next := 0; next < words; next += piece {
		at := min(next, words-piece) // The last piece may overlap the piece before it.
		to, from := unsafe.Pointer(&blocks[at]), unsafe.Pointer(&rows[at])
		for k := range count {
			*(*[piece]uint32)(unsafe.Add(to, 4*k*blockWords)) = *(*[piece]uint32)(unsafe.Add(from, 4*k*stride))
		}
	}
}

// pad adds a block that holds only padding to states that are not bit-sliced.
func (s *states) pad() {
	n := s.count()
	for k := range n {
		s.words()[k] ^= firstPadding
		s.words()[(SpongeRate-1)*n+k] ^= lastPadding
	}
}

// digests writes the leaves' digests, as many as dst has space for.
func (s *states) digests(dst []uint32) {
	if len(dst) >= s.count()*DigestWords {
		s.squeeze(dst)
		return
	}
	var all [maxStates * DigestWords]uint32
	s.squeeze(all[:])
	copy(dst, all[:])
}

// one is the only state of the portable set.
func (s *states) one() *[25]uint64 { return (*[25]uint64)(s.words()[:25]) }

// absorbOne is absorb for one state.
func (m mode) absorbOne(a *[25]uint64, row []uint32) {
	for len(row) > 0 {
		block := row[:min(len(row), blockWords)]
		row = row[len(block):]
		switch n := len(block); {
		case m == overwriting:
			clear(a[:(n+1)/2])
		case n < blockWords:
			a[n/2] ^= firstPadding << (n % 2 * 32)
			a[SpongeRate-1] ^= lastPadding
		}
		i := 0
		for ; len(block) > 1; block = block[2:] {
			a[i] ^= uint64(block[0]) | uint64(block[1])<<32
			i++
		}
		if len(block) > 0 {
			a[i] ^= uint64(block[0])
		}
		Permute(a)
	}
}

// squeezeOne is squeeze for one state.
func squeezeOne(dst []uint32, a *[25]uint64) {
	for i, v := range a[:DigestWords/2] {
		dst[2*i], dst[2*i+1] = uint32(v), uint32(v>>32)
	}
}

// compressEach is compress, one pair after another.
func (m mode) compressEach(dst, src []uint32) {
	for ; len(dst) > 0; dst, src = dst[DigestWords:], src[2*DigestWords:] {
		var a [25]uint64
		m.absorbOne(&a, src[:2*DigestWords])
		squeezeOne(dst, &a)
	}
}
