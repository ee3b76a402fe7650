package challenger

import (
	"encoding/binary"
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
)

// Puzzle is as much of a transcript as a search for its next proof of work needs, so that
// others can share the search: a duplex's state and input, or the bytes since the last squeeze.
type Puzzle []uint32

// Puzzle returns what Grind would solve. The transcript stays as it is.
func (t *Live) Puzzle() Puzzle { return t.awaitingWitness().puzzle() }

// Solve returns the smallest witness in [from, to), as an integer, or to if there is none. It allows up to MaxBits bits.
func (c Config) Solve(p Puzzle, f *field.Field, bits int, from, to uint32, workers int) (uint32, error) {
	s := c.newSource(f)
	if bits < 1 || bits > MaxBits || from > to || field.Word(to) > f.Modulus() || len(p)%field.ElemWords != 0 || !s.resume(p) {
		return 0, ErrPuzzle
	}
	return uint32(smallest(s, bits, uint64(from), uint64(to), parallel.On(workers))), nil
}

// State is for searches on other devices. It returns the words of the hash's state before the step that takes a
// witness of 0, and the place of that witness among them. bytehash.Hash.Midstate describes the state of a hash over bytes.
func (p Puzzle) State(k Kind, f *field.Field) (words []uint32, at int, err error) {
	s := Config{Kind: k}.newSource(f)
	if len(p)%field.ElemWords != 0 || !s.resume(p) {
		return nil, 0, ErrPuzzle
	}
	if d, ok := s.(*duplex); ok {
		return field.Words(d.awaiting()), d.inLen * field.ElemWords, nil
	}
	words, at = byteHashes[k].Midstate(p)
	return words, at, nil
}

func (d *duplex) puzzle() Puzzle { return field.Words(slices.Concat(d.sponge[:], d.in[:d.inLen])) }

func (d *duplex) resume(p Puzzle) bool {
	d.inLen = len(p)/field.ElemWords - len(d.sponge)
	if d.inLen < 0 || d.inLen >= d.rate {
		return false
	}
	n := copy(field.Words(d.sponge[:]), p)
	copy(field.Words(d.in[:]), p[n:])
	f := d.perm.Field()
	return f.Reduced(d.sponge[:]) && f.Reduced(d.in[:])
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
