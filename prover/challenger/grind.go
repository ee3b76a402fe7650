package challenger

import (
	"errors"
	"sync"
	"sync/atomic"

	"rpp-node/prover/field"
)

// grindChunk witnesses are tried by a worker before it asks for more.
const grindChunk = 1 << 11

// ErrUnsolvable is the value with which Grind panics if the proof of work has no solution.
var ErrUnsolvable = errors.New("challenger: no field element solves the proof of work")

// Grind implements Transcript.
func (t *Live) Grind(label string, bits int, workers int) field.Elem {
	if bits == 0 {
		return 0
	}
	f := t.x.Base
	found := smallest(t.awaitingWitness(), bits, 0, uint64(f.Modulus()), workers)
	if found == uint64(f.Modulus()) {
		panic(ErrUnsolvable) // see MaxPoWBits
	}
	w := f.FromUint(found)
	t.CheckWitness(label, bits, w)
	return w
}

// smallest is the smallest witness in [begin, end), or end. Workers take chunks in ascending order
// and stop once no smaller witness can turn up, so that their number does not matter.
func smallest(s source, bits int, begin, end uint64, workers int) uint64 {
	var next, best atomic.Uint64
	next.Store(begin)
	best.Store(end)
	search := func() {
		first := s.search(bits)
		for {
			from := next.Add(grindChunk) - grindChunk
			if from >= best.Load() {
				return
			}
			w, ok := first(from, min(from+grindChunk, end))
			if !ok {
				continue
			}
			for b := best.Load(); w < b && !best.CompareAndSwap(b, w); b = best.Load() {
			}
		}
	}
	var wg sync.WaitGroup
	for range max(1, workers) {
		wg.Go(search)
	}
	wg.Wait()
	return best.Load()
}
