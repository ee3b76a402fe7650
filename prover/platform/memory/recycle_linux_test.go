//go:build !portable

package memory

import (
	"math/rand/v2"
	"slices"
	"syscall"
	"testing"
	"unsafe"
)

func recycleUpTo(t *testing.T, bytes int64) (start int64) {
	a, b := mapRegion(minWords), mapRegion(minWords)
	defer unmapRegion(a)
	defer unmapRegion(b)
	if !movePages(a.words, b.words) {
		t.Skip("this kernel cannot move pages")
	}
	Trim()
	t.Cleanup(func() {
		Keep(0)
		Trim()
	})
	start, _ = Mapped()
	Recycle(start + bytes)
	return start
}

// residentWords counts the words of a buffer whose use causes no page fault.
func residentWords(t *testing.T, b []uint32) (n int) {
	page := syscall.Getpagesize()
	pages := make([]byte, (4*len(b)+page-1)/page)
	if _, _, errno := syscall.Syscall(syscall.SYS_MINCORE, uintptr(unsafe.Pointer(&b[0])), uintptr(4*len(b)), uintptr(unsafe.Pointer(&pages[0]))); errno != 0 {
		t.Fatal(errno)
	}
	for _, state := range pages {
		n += int(state&1) * page / 4
	}
	return n
}

func filled(n int, word uint32) []uint32 {
	b := Get(n)
	for i := range b {
		b[i] = word
	}
	return b
}

func TestRecycledBuffersHaveTheirPages(t *testing.T) {
	const unit = hugePage / 4
	start := recycleUpTo(t, 1<<30)
	Put(filled(12*unit, 1))
	for _, sizes := range [][]int{{3, 7}, {12}, {1, 2, 9}, {5, 5}, {12}} {
		var held [][]uint32
		for _, size := range sizes {
			b := Get(size * unit)
			if got := residentWords(t, b); got != len(b) {
				t.Errorf("sizes %v: %d of %d words have a page", sizes, got, len(b))
			}
			held = append(held, b)
		}
		for _, b := range held {
			Put(b)
		}
		if now, _ := Mapped(); now-start != Size(12*unit) {
			t.Errorf("sizes %v: %d bytes are mapped, want %d", sizes, now-start, Size(12*unit))
		}
	}
	Recycle(start + Size(4*unit))
	if now, _ := Mapped(); now-start > Size(4*unit) {
		t.Errorf("%d bytes stay mapped under a lower allowance", now-start)
	}
}

func TestRecyclingKeepsBuffersApart(t *testing.T) {
	start := recycleUpTo(t, 1<<30)
	random := rand.New(rand.NewPCG(1, 2))
	var held [4][]uint32
	var most int64
	for round := range 100 {
		i := random.IntN(len(held))
		if slices.ContainsFunc(held[i], func(word uint32) bool { return word != uint32(i+1) }) {
			t.Fatalf("round %d: a buffer has changed while it was in use", round)
		}
		Put(held[i])
		if round%10 == 0 {
			Wipe()
		}
		held[i] = GetZero(minWords + random.IntN(8*minWords))
		for k, word := range held[i] {
			if word != 0 {
				t.Fatalf("round %d: GetZero has returned %d at word %d", round, word, k)
			}
			held[i][k] = uint32(i + 1)
		}
		var used int64
		for _, b := range held {
			used += Size(len(b)) * 5 / 4 // A waiting buffer that is a quarter too long still fits.
		}
		most = max(most, used)
		if now, _ := Mapped(); now-start > most+hugePage {
			t.Fatalf("round %d: %d bytes are mapped, but at most %d were used at once", round, now-start, most)
		}
	}
	for _, b := range held {
		Put(b)
	}
	Trim()
	if now, _ := Mapped(); now != start {
		t.Errorf("%d bytes stay mapped after Trim", now-start)
	}
}
