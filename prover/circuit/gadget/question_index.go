package gadget

import (
	"hash/maphash"
	"math/bits"

	"rpp-node/prover/field"
)

// questionIndex finds a question by its input: a table with linear probing that is at most half full. A map
// would hold every input once more, and miss the caches for each. The zero value is empty.
type questionIndex struct{ slots []indexSlot }

type indexSlot struct {
	hash     uint32
	question uint32 // from 1; 0 in a free slot
}

// indexSeed is unknown to whoever chooses the inputs. No trace depends on it.
var indexSeed = maphash.MakeSeed()

// resize makes room for so many questions, at least as many as there are.
func (x *questionIndex) resize(questions int) {
	old := x.slots
	x.slots = make([]indexSlot, 2<<bits.Len(uint(max(questions, 2)-1)))
	mask := uint32(len(x.slots) - 1)
	for _, s := range old {
		if s.question == 0 {
			continue
		}
		i := s.hash & mask
		for x.slots[i].question != 0 {
			i = (i + 1) & mask
		}
		x.slots[i] = s
	}
}

// place returns where the question with that input begins. For a new one that is the end of
// questions, to which the caller appends it.
func (x *questionIndex) place(questions []field.Elem, in *State) int {
	count := len(questions) / questionWidth
	if 2*count > len(x.slots) || x.slots == nil {
		x.resize(2 * count)
	}
	hash, mask := uint32(maphash.Comparable(indexSeed, *in)), uint32(len(x.slots)-1)
	for i := hash & mask; ; i = (i + 1) & mask {
		s := &x.slots[i]
		if s.question == 0 {
			*s = indexSlot{hash, uint32(count + 1)}
			return len(questions)
		}
		if at := int(s.question-1) * questionWidth; s.hash == hash && State(questions[at:]) == *in {
			return at
		}
	}
}
