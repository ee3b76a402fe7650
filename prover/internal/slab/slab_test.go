package slab

import (
	"math/rand/v2"
	"testing"
)

// TestTake: each list stays what it is while others grow, and all memory is little more
// than theirs, whatever their lengths. Taken again, they are in one piece.
func TestTake(t *testing.T) {
	const piece, total = 512, 20_000
	for _, longest := range []int{1, 9, piece / share, piece/share + 1, 2 * piece} {
		var s Slab[int]
		for again := range 3 {
			rng := rand.New(rand.NewPCG(1, uint64(longest)))
			var lists [][]int
			memory := len(s.free)
			for left := total; left > 0; {
				n, free := min(rng.IntN(longest+1), left), len(s.free)
				l := s.Take(n, piece)
				switch {
				case l == nil || len(l) != n:
					t.Fatalf("a list of %d for %d items", len(l), n)
				case len(s.free) == free: // memory of its own
					memory += n
				case len(s.free) != free-n: // a new piece
					memory += len(s.free) + n
				}
				for i := range l {
					l[i] = len(lists)
				}
				lists, left = append(lists, l), left-n
				_ = append(l, -1)
			}
			for k, l := range lists {
				for _, v := range l {
					if v != k {
						t.Fatalf("list %d has an item of another: %d", k, v)
					}
				}
			}
			most := total*share/(share-1) + piece
			if again > 0 {
				most = total
			}
			if memory > most {
				t.Errorf("lists of up to %d: memory for %d items, want at most %d", longest, memory, most)
			}
			s.Reuse()
		}
	}
}

// TestZeros are zero also in memory that has been used.
func TestZeros(t *testing.T) {
	var s Slab[int]
	for range 3 {
		for _, n := range []int{0, 5, 700} {
			l := s.Zeros(n)
			if l == nil || len(l) != n {
				t.Fatalf("a list of %d for %d items", len(l), n)
			}
			for i := range l {
				if l[i] != 0 {
					t.Fatalf("item %d of %d is %d", i, n, l[i])
				}
				l[i] = 1
			}
		}
		s.Reuse()
	}
}

// TestShrinks: what one use needed is not kept for much smaller ones.
func TestShrinks(t *testing.T) {
	var s Slab[byte]
	for _, c := range []struct{ take, keep int }{{1 << 20, 1 << 20}, {1 << 18, 1 << 20}, {1<<18 - 1, 1<<18 - 1}, {0, 0}} {
		s.Take(c.take, 0)
		if s.Reuse(); len(s.free) != c.keep {
			t.Errorf("space for %d items after %d were taken, want %d", len(s.free), c.take, c.keep)
		}
	}
}
