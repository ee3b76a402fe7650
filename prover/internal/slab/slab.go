package slab

// Slab makes lists. The zero value is ready.
type Slab[T any] struct {
	free  []T
	whole []T // what Reuse makes free
	taken int // items, since then
}

// share: only lists of at most a share-th of a piece make a new one, so that the end of a
// piece which a list does not fit is a small part of it, whatever the lengths. The memory
// of all pieces is then little more than that of the lists.
const share = 32

// Take returns n items that may hold anything. If there is no space for them, a short list
// comes from a new piece of so many items, and any other has memory of its own.
func (s *Slab[T]) Take(n, piece int) []T {
	s.taken += n
	switch {
	case n == 0:
		return []T{} // never nil
	case n <= len(s.free):
	case n > piece/share:
		return make([]T, n)
	default:
		s.free = make([]T, piece)
	}
	out := s.free[:n:n]
	s.free = s.free[n:]
	return out
}

// Zeros returns n zeros, with memory of their own if there is no space for them.
func (s *Slab[T]) Zeros(n int) []T {
	out := s.Take(n, 0)
	clear(out)
	return out
}

// slack is how many times too large a slab may become before it shrinks: it serves lists
// of changing lengths, and does not keep the memory of the most that there ever were.
const slack = 4

// Reuse takes back all lists. From now on there is space for as many items as they had, in
// one piece.
func (s *Slab[T]) Reuse() {
	if s.taken > len(s.whole) || s.taken < len(s.whole)/slack {
		s.whole = make([]T, s.taken)
	}
	s.free, s.taken = s.whole, 0
}
