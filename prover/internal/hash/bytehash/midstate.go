package bytehash

import (
	"crypto/sha256"
	"encoding"
	"encoding/binary"
	"math/bits"
	"slices"

	"rpp-node/prover/internal/hash/bytehash/internal/constants"
	"rpp-node/prover/internal/hash/keccak"
)

// Constants returns the initial chaining value of both SHA-256 and BLAKE3, the round constants of SHA-256, and the
// permutation of a block between two rounds of BLAKE3.
func Constants() (iv, rounds []uint32, permutation []int) {
	return constants.IV[:], constants.K[:], constants.Permutation[:]
}

// Midstate hashes the complete blocks of a prefix, for a device that tries many continuations. It returns the state,
// and the place in the state of the message's next word. The state consists of these words:
//
//	Keccak-256   the sponge, to which the incomplete block has been added
//	SHA-256      the chaining value as numbers, the incomplete block filled with zeros, and the length of the prefix
//	BLAKE3       the same, and then the roots of the subtrees that wait for a right sibling, the smallest first
func (h Hash) Midstate(prefix []uint32) (state []uint32, next int) {
	if h == Keccak256 {
		return keccakMidstate(prefix)
	}
	held := len(prefix) % blockWords
	blocks := prefix[:len(prefix)-held]
	var chain [digestWords]uint32
	var subtrees []uint32
	if h == SHA256 {
		chain = sha256Chain(blocks)
	} else {
		chain, subtrees = blake3Chain(blocks)
	}
	padding := make([]uint32, blockWords-held)
	return slices.Concat(chain[:], prefix[len(blocks):], padding, []uint32{uint32(len(prefix))}, subtrees), digestWords + held
}

func keccakMidstate(prefix []uint32) (state []uint32, next int) {
	const rateWords = 34
	var lanes [25]uint64
	for _, word := range prefix {
		lanes[next/2] ^= uint64(word) << (32 * (next % 2))
		if next = (next + 1) % rateWords; next == 0 {
			keccak.Permute(&lanes)
		}
	}
	for _, lane := range lanes {
		state = append(state, uint32(lane), uint32(lane>>32))
	}
	return state, next
}

// sha256Chain reads the chaining value from the library's saved state, whose format the library keeps compatible.
func sha256Chain(blocks []uint32) (chain [digestWords]uint32) {
	const magicBytes = 4
	h := sha256.New()
	// Neither a hash nor its encoder fails, and the saved state is long enough.
	_ = binary.Write(h, binary.LittleEndian, blocks)
	saved, _ := h.(encoding.BinaryMarshaler).MarshalBinary()
	_, _ = binary.Decode(saved[magicBytes:], binary.BigEndian, &chain)
	return chain
}

// blake3Chain hashes blocks that do not end their message.
func blake3Chain(blocks []uint32) (chain [digestWords]uint32, subtrees []uint32) {
	chain = constants.IV
	for i := range len(blocks) / blockWords {
		chunk, flags := i/chunkBlocks, uint32(0)
		switch i % chunkBlocks {
		case 0:
			flags = chunkStart
		case chunkBlocks - 1:
			flags = chunkEnd
		}
		chain = blake3Compress(chain, [blockWords]uint32(blocks[i*blockWords:]), chunk, flags)
		if flags != chunkEnd {
			continue
		}
		for range bits.TrailingZeros(uint(chunk + 1)) {
			children := slices.Concat(subtrees[:digestWords], chain[:])
			chain = blake3Compress(constants.IV, [blockWords]uint32(children), 0, parent)
			subtrees = subtrees[digestWords:]
		}
		subtrees = slices.Concat(chain[:], subtrees)
		chain = constants.IV
	}
	return chain, subtrees
}

// blake3Compress is BLAKE3's compression function for a complete block. The library does not export it.
func blake3Compress(chain [digestWords]uint32, block [blockWords]uint32, chunk int, flags uint32) [digestWords]uint32 {
	const rounds = 7
	v := slices.Concat(chain[:], constants.IV[:4], []uint32{uint32(chunk), 0, 4 * blockWords, flags})
	for range rounds {
		for step := range 8 { // four columns, and then four diagonals
			a, slant := step%4, step/4
			b, c, d := 4+(a+slant)%4, 8+(a+2*slant)%4, 12+(a+3*slant)%4
			for half, rotations := range [2][2]int{{16, 12}, {8, 7}} {
				v[a] += v[b] + block[2*step+half]
				v[d] = bits.RotateLeft32(v[d]^v[a], -rotations[0])
				v[c] += v[d]
				v[b] = bits.RotateLeft32(v[b]^v[c], -rotations[1])
			}
		}
		before := block
		for i, from := range constants.Permutation {
			block[i] = before[from]
		}
	}
	for i := range chain {
		chain[i] = v[i] ^ v[digestWords+i]
	}
	return chain
}
