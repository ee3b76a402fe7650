package challenger

import (
	"encoding/binary"
	"errors"
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/keccak"
	"rpp-node/prover/merkle"
)

// Puzzle is as much of a transcript as a search for its next proof of work needs, so that
// others can share the search: a duplex's state and input, or the bytes since the last squeeze.
type Puzzle []uint32

// ErrPuzzle refuses what no transcript of that hash gives, and a search outside the field.
var ErrPuzzle = errors.New("challenger: malformed puzzle")

// Puzzle returns what Grind would solve. The transcript stays as it is.
func (t *Live) Puzzle() Puzzle { return t.awaitingWitness().puzzle() }

// Solve returns the smallest witness in [from, to), as an integer, or to if there is none.
func (p Puzzle) Solve(k merkle.Kind, f *field.Field, bits int, from, to uint32, workers int) (uint32, error) {
	if bits > MaxPoWBits {
		return 0, ErrPuzzle
	}
	return Config{Kind: KindOf(k)}.Solve(p, f, bits, from, to, workers)
}

// Solve is Puzzle.Solve for a puzzle of any challenger, with up to MaxBits bits.
func (c Config) Solve(p Puzzle, f *field.Field, bits int, from, to uint32, workers int) (uint32, error) {
	s := c.newSource(f)
	if bits < 1 || bits > MaxBits || from > to || to > f.Modulus() || !s.resume(p) {
		return 0, ErrPuzzle
	}
	return uint32(smallest(s, bits, uint64(from), uint64(to), parallel.On(workers))), nil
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

func (d *duplex) puzzle() Puzzle { return field.Words(slices.Concat(d.sponge[:], d.in[:d.inLen])) }

func (d *duplex) resume(p Puzzle) bool {
	d.inLen = len(p) - len(d.sponge)
	if d.inLen < 0 || d.inLen >= d.rate || slices.Max(p) >= d.perm.Field().Modulus() {
		return false
	}
	copy(field.Words(d.sponge[:]), p)
	copy(field.Words(d.in[:]), p[len(d.sponge):])
	return true
}

func (s *serial) puzzle() (p Puzzle) {
	for word := range slices.Chunk(s.in, 4) {
		p = append(p, binary.LittleEndian.Uint32(word))
	}
	return p
}

func (s *serial) resume(p Puzzle) bool {
	for _, word := range p {
		s.in = binary.LittleEndian.AppendUint32(s.in, word)
	}
	return true
}
