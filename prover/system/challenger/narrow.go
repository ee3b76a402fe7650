//width:31

package challenger

import (
	"rpp-node/prover/field"
	"rpp-node/prover/internal/hash/keccak"
	"rpp-node/prover/merkle"
)

// Solve returns the smallest witness in [from, to), as an integer, or to if there is none.
func (p Puzzle) Solve(k merkle.Kind, f *field.Field, bits int, from, to uint32, workers int) (uint32, error) {
	if bits > MaxPoWBits {
		return 0, ErrPuzzle
	}
	return Config{Kind: KindOf(k)}.Solve(p, f, bits, from, to, workers)
}

// State is for searches on other devices: the words of the sponge before the permutation that takes a
// witness of 0, and the place of that. Keccak's padding is still to come. SHA-256 and BLAKE3 have no
// sponge, so their suites give ErrPuzzle.
func (p Puzzle) State(k merkle.Kind, f *field.Field) (words []uint32, at int, err error) {
	s := newSource(k, f)
	if k == merkle.SHA256 || k == merkle.BLAKE3 || !s.resume(p) {
		return nil, 0, ErrPuzzle
	}
	if d, ok := s.(*duplex); ok {
		return field.Words(d.awaiting()), d.inLen, nil
	}
	const rate = 34
	var lanes [25]uint64
	for _, word := range p {
		lanes[at/2] ^= uint64(word) << (32 * (at % 2))
		if at = (at + 1) % rate; at == 0 {
			keccak.Permute(&lanes)
		}
	}
	for _, lane := range lanes {
		words = append(words, uint32(lane), uint32(lane>>32))
	}
	return words, at, nil
}
