package challenger

import (
	"math"
	"math/bits"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/hash/bytehash"
)

// search implements source: it hashes the input and a witness for several witnesses at once.
func (s *serial) search(n int) func(from, to uint64) (uint64, bool) {
	var tail bytehash.Tail
	var upper uint64 // the tail serves the witnesses with this upper half
	return func(from, to uint64) (uint64, bool) {
		for from < to {
			if tail == nil || upper != from>>32 {
				upper = from >> 32
				tail = s.newTail(uint32(upper))
			}
			end := min(to-1, from|math.MaxUint32) + 1
			if w, ok := s.firstWitness(tail, from, end, n); ok {
				return w, true
			}
			from = end
		}
		return 0, false
	}
}

// newTail returns the messages that end in a witness. If that has 64 bits, its upper half is given.
func (s *serial) newTail(upper uint32) bytehash.Tail {
	if field.ElemWords == 1 {
		return s.hash.NewTail(s.in)
	}
	return s.hash.NewTail64(s.in, upper)
}

func (s *serial) firstWitness(tail bytehash.Tail, from, to uint64, n int) (uint64, bool) {
	// A squeeze is read from its end, and a word so read is little-endian: the lowest 32 bits
	// that are drawn are the last word of the digest, its bytes reversed.
	drawn := bits.ReverseBytes32(1<<n - 1)
	var words, ends [bytehash.Batch]uint32
	witness := s.f.FromUint(from)
	for w := from; w < to; w += bytehash.Batch {
		for k := range words {
			words[k] = uint32(witness)
			witness = s.f.Add(witness, s.f.One())
		}
		tail.Ends(&ends, &words)
		for k, v := range ends[:min(bytehash.Batch, to-w)] {
			if v&drawn == 0 {
				return w + uint64(k), true
			}
		}
	}
	return 0, false
}
