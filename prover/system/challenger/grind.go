package challenger

import (
	"sync/atomic"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/platform/nonces"
)

// grindChunk witnesses are tried by a worker before it asks for more.
const grindChunk = 1 << 11

// Grind implements Transcript.
func (t *Live) Grind(label string, bits int, workers int) field.Elem {
	return t.GrindOn(label, bits, parallel.On(workers))
}

// GrindOn is Grind on the caller's workers. each calls body over ranges that cover [0, n), perhaps
// concurrently, and returns when all calls have.
func (t *Live) GrindOn(label string, bits int, each func(n int, body func(from, to int))) field.Elem {
	if bits == 0 {
		return 0
	}
	f := t.f
	found := smallest(t.awaitingWitness(), bits, 0, uint64(f.Modulus()), each)
	if found == uint64(f.Modulus()) {
		panic(ErrUnsolvable) // see MaxPoWBits
	}
	w := f.FromUint(found)
	t.CheckWitness(label, bits, w)
	return w
}

// smallest returns the smallest witness in [begin, end), or end. In a test binary with recorded nonces,
// it searches only if no recorded nonce solves the puzzle.
func smallest(s source, bits int, begin, end uint64, each func(n int, body func(from, to int))) uint64 {
	table := nonces.Recorded
	if table == nil {
		return searchRange(s, bits, begin, end, each)
	}
	puzzle := s.puzzle()
	if w, found := table.Lookup(puzzle, bits); found && w >= begin {
		if _, solves := s.search(bits)(w, w+1); solves {
			return min(w, end)
		}
	}
	w := searchRange(s, bits, begin, end, each)
	if begin == 0 && w < end {
		table.Add(puzzle, bits, w)
	}
	return w
}

// searchRange is smallest without recorded nonces. An index of the loop stands for one chunk,
// but not for a certain one: workers take chunks in ascending order, and stop once no smaller witness
// can turn up. The result therefore does not depend on the workers.
func searchRange(s source, bits int, begin, end uint64, each func(n int, body func(from, to int))) uint64 {
	var next, best atomic.Uint64
	next.Store(begin)
	best.Store(end)
	search := func(a, b int) {
		if next.Load() >= best.Load() {
			return
		}
		first := s.search(bits)
		for range b - a {
			from := next.Add(grindChunk) - grindChunk
			if from >= best.Load() {
				return
			}
			w, ok := first(from, min(from+grindChunk, end))
			if !ok {
				continue
			}
			for known := best.Load(); w < known && !best.CompareAndSwap(known, w); known = best.Load() {
			}
		}
	}
	// One loop tries twice as many witnesses as are needed on average.
	for next.Load() < best.Load() {
		each(int(max(1, uint64(2)<<bits/grindChunk)), search)
	}
	return best.Load()
}
