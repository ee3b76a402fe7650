package gadget

import (
	"math/bits"

	"rpp-node/prover/field"
)

// questionIndex finds a question by its input: a table with linear probing that is about half full. A map
// would hold every input once more, and miss the caches for each. The zero value is empty.
type questionIndex struct {
	slots []indexSlot
	// crowded has the inputs that found no slot: whoever makes a witness can choose them to collide.
	crowded map[State]int
}

type indexSlot struct {
	hash     uint32
	question uint32 // from 1; 0 in a free slot
}

const indexProbes = 16

// newQuestionIndex has room for so many questions.
func newQuestionIndex(questions int) questionIndex {
	return questionIndex{make([]indexSlot, 2<<bits.Len(uint(max(questions, 2)-1))), map[State]int{}}
}

func hashOf(in *State) uint32 {
	var h uint64
	for i := 0; i < StateLen; i += 2 {
		h = (bits.RotateLeft64(h, 23) ^ uint64(in[i]) ^ uint64(in[i+1])<<32) * 0x9e3779b97f4a7c15
	}
	return uint32(h >> 32)
}

// place returns where the question with that input begins. For a new one that is the end of
// questions, to which the caller appends it.
func (x *questionIndex) place(questions []field.Elem, in *State) int {
	count := len(questions) / questionWidth
	if 2*count > len(x.slots) || x.slots == nil {
		*x = newQuestionIndex(2 * count)
		for at := 0; at < len(questions); at += questionWidth {
			x.place(questions[:at], (*State)(questions[at:]))
		}
	}
	hash := hashOf(in)
	for i := range uint32(indexProbes) {
		s := &x.slots[(hash+i)&uint32(len(x.slots)-1)]
		if s.question == 0 {
			*s = indexSlot{hash, uint32(count + 1)}
			return len(questions)
		}
		if at := int(s.question-1) * questionWidth; s.hash == hash && State(questions[at:]) == *in {
			return at
		}
	}
	at, ok := x.crowded[*in]
	if !ok {
		at = len(questions)
		x.crowded[*in] = at
	}
	return at
}
