package extremes

import (
	"encoding/binary"
	"math/bits"

	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/usercircuit/registered"
)

const (
	koalaBear, babyBear, goldilocks = 2130706433, 2013265921, 1<<64 - 1<<32 + 1

	keccakBytes, keccak256 = merkle.KeccakBytes, challenger.Keccak256
)

// scheme has the parameters of a definition.
type scheme struct {
	modulus                                uint64
	format, degree                         int
	hash                                   merkle.Kind
	challenger                             challenger.Kind
	logBlowup, logFinal, logArity, queries int
	capHeight, grinding                    int
	fullRounds, partialRounds              int // 0 for the default constants
	codewords, salt                        int // 0 without hiding
}

func randomScheme(d dice) scheme {
	s := scheme{
		modulus: pick[uint64](d, koalaBear, babyBear, goldilocks, goldilocks), format: pick(d, 7, 8), degree: pick(d, 4, 5, 8),
		hash: pick(d, merkle.Poseidon2, merkle.Poseidon2W16), challenger: pick(d, challenger.Duplex24, challenger.Duplex16),
		logBlowup: d.extreme(1, registered.MaxLogBlowup), logArity: d.extreme(1, registered.MaxLogArity),
		logFinal: pick(d, 0, d.extreme(0, registered.MaxLogFinalPolyLen)), queries: pick(d, 1, d.extreme(1, registered.MaxQueries)),
		capHeight: pick(d, 0, d.extreme(0, registered.MaxCapHeight)), grinding: d.extreme(0, registered.MaxPoWBits),
	}
	if s.modulus == goldilocks {
		s.degree = pick(d, 2, 3, 5)
		s.hash, s.challenger = pick(d, merkle.Poseidon2W8, merkle.Poseidon2W12, merkle.Poseidon2W12W8), pick(d, challenger.Duplex8, challenger.Duplex12)
	}
	if d.oneIn(2) {
		s.hash = pick(d, merkle.Keccak, keccakBytes, merkle.SHA256, merkle.BLAKE3)
		s.challenger = pick(d, keccak256, challenger.SHA256, challenger.BLAKE3)
	} else if d.oneIn(2) {
		s.fullRounds = 2 * d.extreme(registered.MinFullRounds/2, registered.MaxFullRounds/2)
		s.partialRounds = d.extreme(registered.MinPartialRounds, registered.MaxPartialRounds)
	}
	if d.oneIn(2) {
		const longestSalt = 32
		s.codewords, s.salt = pick(d, s.degree, d.extreme(s.degree, system.MaxRandomCodewords)), d.extreme(0, longestSalt)
	}
	return s
}

func (s scheme) wordBytes() int { return 4 * ((bits.Len64(s.modulus) + 31) / 32) }

func (s scheme) logMasking() int { return min(s.codewords, 1) }

// twoAdicity is the log of the most rows of an extension.
func (s scheme) twoAdicity() int { return min(bits.TrailingZeros64(s.modulus-1), challenger.MaxBits) }

// leafWidth is 0 for a hash over bytes.
func (s scheme) leafWidth() int {
	if !s.hash.Algebraic() {
		return 0
	}
	return s.hash.LeafWidth()
}

func (s scheme) leastLogRows() int {
	least := max(s.capHeight-s.logBlowup, bits.Len(uint(2*(s.queries+2*s.degree)))*s.logMasking())
	if s.logFinal > 0 {
		least = max(least, s.logFinal+1)
	}
	return least
}

func (s scheme) element(b []byte, value uint64) []byte {
	return binary.LittleEndian.AppendUint64(b, value)[:len(b)+s.wordBytes()]
}

// encode returns the beginning of a body, up to the number of tables.
func (s scheme) encode(d dice) []byte {
	version := 1 + s.logMasking()
	if s.modulus == goldilocks {
		version = 3
	}
	b := s.element(words(append([]byte("RPPCIRC"), byte(version)), s.format, int(system.Batch)), s.modulus)
	b = words(b, s.degree, int(s.hash), int(s.challenger), s.logBlowup, s.logFinal, s.logArity, s.queries, s.capHeight, s.capHeight)
	b = words(b, 0, 0, 0, s.grinding, s.grinding)
	if s.fullRounds == 0 {
		b = words(b, 0)
	} else {
		b = s.constants(b, d)
	}
	if version > 1 {
		b = words(b, s.codewords, s.salt, s.salt)
	}
	return b
}

func (s scheme) constants(b []byte, d dice) []byte {
	widths := system.PermutationWidths(s.hash, s.challenger)
	b = words(b, len(widths))
	for _, width := range widths {
		for _, count := range []int{s.fullRounds / 2 * width, s.partialRounds, s.fullRounds / 2 * width} {
			b = words(b, count)
			for range count {
				b = s.element(b, d.Uint64N(s.modulus))
			}
		}
	}
	return b
}

// commitment returns a cap of zeros.
func (s scheme) commitment() []byte {
	digestBytes := 32
	if s.hash == merkle.Keccak { // four varints
		digestBytes = 4
	}
	return append(binary.AppendUvarint(nil, 1<<s.capHeight), make([]byte, digestBytes<<s.capHeight)...)
}
