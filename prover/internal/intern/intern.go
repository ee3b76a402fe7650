package intern

import (
	"hash/maphash"
	"math/bits"
)

var key0, key1 = newKey(), newKey()

func newKey() uint64 { return maphash.String(maphash.MakeSeed(), "key") }

// Hash hashes a value that consists of four words.
func Hash(a, b, c, d int32) uint32 {
	hi, lo := bits.Mul64(join(a, b)^key0, join(c, d)^key1)
	const golden = 0x9e3779b97f4a7c15 // spreads all bits to the upper half
	return uint32((hi ^ lo) * golden >> 32)
}

func join(a, b int32) uint64 { return uint64(uint32(a))<<32 | uint64(uint32(b)) }

// Index knows the positions of the distinct values of a list, which the caller keeps. The zero
// value is an empty index.
type Index[T comparable] struct {
	slots []slot // open addressing with linear probing; the length is a power of two
	used  int
}

type slot struct {
	hash uint32
	end  int32 // the position plus 1, or 0 if the slot is empty
}

// Add returns the position of the value in list that equals v. If the index knows no such value,
// Add records and returns len(list), and the caller must put v at that position. Equal values
// must have equal hashes.
func (x *Index[T]) Add(list []T, v T, hash uint32) int {
	if 2*x.used >= len(x.slots) {
		x.Reserve(x.used + 1)
	}
	mask := uint32(len(x.slots) - 1)
	for i := hash & mask; ; i = (i + 1) & mask {
		switch s := &x.slots[i]; {
		case s.end == 0:
			*s = slot{hash, int32(len(list)) + 1}
			x.used++
			return len(list)
		case s.hash == hash && list[s.end-1] == v:
			return int(s.end - 1)
		}
	}
}

// Reserve allocates capacity for n values in total.
func (x *Index[T]) Reserve(n int) {
	if 2*n <= len(x.slots) {
		return
	}
	old := x.slots
	x.slots = make([]slot, 1<<bits.Len(uint(2*n-1)))
	mask := uint32(len(x.slots) - 1)
	for _, s := range old {
		if s.end == 0 {
			continue
		}
		i := s.hash & mask
		for x.slots[i].end != 0 {
			i = (i + 1) & mask
		}
		x.slots[i] = s
	}
}
