package gadget

import (
	"math/bits"
	"slices"

	"rpp-node/prover/field"
)

// maxLogClasses bounds the number of classes into which merge divides the questions.
const maxLogClasses = 6

// merge leaves only the first of the questions with the same input, and gives it the answers of all.
//
// The upper bits of its hash put a question into a class, so equal questions are in the same class. One task
// merges a class, and visits its questions in their order. The result depends neither on the hash
// nor on the number of threads.
func (p *Permutations) merge() {
	if p.merged {
		return
	}
	loop := p.Tracer.Loop
	logClasses := min(bits.Len(uint(p.questions()/listLen)), maxLogClasses)
	sorted := Collect(loop, len(p.lists), 1, func(i, _ int) classified { return classify(p.lists[i], logClasses) })
	loop.Chunks(1<<logClasses, 1, func(class, _ int) { mergeClass(p.lists, sorted, class) })
	loop.Chunks(len(p.lists), 1, func(i, _ int) {
		p.lists[i] = slices.DeleteFunc(p.lists[i], func(q question) bool { return q.answers == [2]field.Elem{} })
	})
	p.merged = true
}

// hashed is a question of a list. With the hash at hand, only a repeated question has to be read again.
type hashed struct{ hash, position uint32 }

// classified has the questions of a list, sorted by class.
type classified struct {
	sorted []hashed
	starts [1<<maxLogClasses + 1]uint16 // where each class begins
}

func (c *classified) of(class int) []hashed { return c.sorted[c.starts[class]:c.starts[class+1]] }

// classify hashes the questions of a list, and sorts them by counting.
func classify(list []question, logClasses int) classified {
	c := classified{sorted: make([]hashed, len(list))}
	var hashes [listLen]uint32
	for i := range list {
		hashes[i] = hashOf(&list[i].in)
		c.starts[hashes[i]>>(32-logClasses)+1]++
	}
	for class := range 1 << logClasses {
		c.starts[class+1] += c.starts[class]
	}
	next := c.starts
	for i, hash := range hashes[:len(list)] {
		at := &next[hash>>(32-logClasses)]
		c.sorted[*at] = hashed{hash, uint32(i)}
		*at++
	}
	return c
}

func hashOf(in *State) uint32 {
	var h uint64
	for i := 0; i < StateLen; i += 2 {
		h = (bits.RotateLeft64(h, 23) ^ uint64(in[i]) ^ uint64(in[i+1])<<32) * 0x9e3779b97f4a7c15
	}
	return uint32(h >> 32)
}

// mergeClass moves the answers of the repeated questions of a class to the first ones.
func mergeClass(lists [][]question, sorted []classified, class int) {
	size := 0
	for i := range sorted {
		size += len(sorted[i].of(class))
	}
	index := questionIndex{lists: lists, slots: make([]indexSlot, 2<<bits.Len(uint(size))), crowded: map[State]*question{}}
	for list := range sorted {
		for _, h := range sorted[list].of(class) {
			if q, first := &lists[list][h.position], index.first(list, h); first != q {
				for bus, n := range q.answers {
					first.answers[bus], q.answers[bus] = Field.Add(first.answers[bus], n), 0
				}
			}
		}
	}
}

// questionIndex finds a question by its input. It is a table with linear probing that is at most half full.
// A map would hold every input once more.
type questionIndex struct {
	lists [][]question
	slots []indexSlot
	// crowded has the inputs that found no slot, because the author of a witness can choose inputs that collide.
	crowded map[State]*question
}

type indexSlot struct {
	hash  uint32
	place uint32 // list·listLen + position + 1, or 0 in a free slot
}

const indexProbes = 16

// first returns the first question that the index has seen with the same input as this one.
func (x *questionIndex) first(list int, h hashed) *question {
	q := &x.lists[list][h.position]
	for i := range uint32(indexProbes) {
		s := &x.slots[(h.hash+i)&uint32(len(x.slots)-1)]
		if s.place == 0 {
			*s = indexSlot{h.hash, uint32(list*listLen) + h.position + 1}
			return q
		}
		if s.hash == h.hash {
			if seen := &x.lists[(s.place-1)/listLen][(s.place-1)%listLen]; seen.in == q.in {
				return seen
			}
		}
	}
	if x.crowded[q.in] == nil {
		x.crowded[q.in] = q
	}
	return x.crowded[q.in]
}
