package challenger

import (
	"math/bits"

	"rpp-node/prover/internal/bytehash"
)

// search implements source: it hashes the input and a witness for several witnesses at once.
func (s *serial) search(n int) func(from, to uint64) (uint64, bool) {
	tail := s.hash.NewTail(s.in)
	return func(from, to uint64) (uint64, bool) { return s.firstWitness(tail, from, to, n) }
}

func (s *serial) firstWitness(tail bytehash.Tail, from, to uint64, n int) (uint64, bool) {
	// A squeeze is read from its end, and a word so read is little-endian: the drawn word
	// is the last word of the digest, its bytes reversed.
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
