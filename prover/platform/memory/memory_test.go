package memory

import (
	"sync"
	"testing"
)

// TestReuse: a buffer put back is handed out again where it fits, and given back to the
// system where it does not.
func TestReuse(t *testing.T) {
	Trim()
	start, _ := Mapped()
	a := Get(minWords)
	a[0], a[minWords-1] = 1, 2
	first := &a[0]
	Put(a[:10])
	if b := Get(minWords - minWords/8 + 1); &b[0] == first {
		t.Error("below the smallest mapping, a mapping was handed out")
	}
	b := Get(minWords + 1) // the mapping is whole pages of 64 KiB
	if now, _ := Mapped(); now != start+int64(4*cap1(minWords+1)) {
		t.Errorf("%d bytes mapped, from %d", now, start)
	}
	Put(b)
	c := Get(minWords)
	if &c[0] != first && &c[0] != &b[0] {
		t.Error("a waiting buffer of the right size was not used")
	}
	Put(c)
	d := Get(16 * minWords)
	if now, peak := Mapped(); now != start+64*minWords || peak < now {
		t.Errorf("%d bytes mapped (peak %d) from %d: waiting buffers were not given up", now, peak, start)
	}
	Put(d)
	Trim()
	if now, _ := Mapped(); now != start {
		t.Errorf("%d bytes mapped after Trim, %d before", now, start)
	}
}

// TestKeep: buffers wait beside new ones as far as Keep allows, and Trim does not ask.
func TestKeep(t *testing.T) {
	Trim()
	defer Keep(0)
	start, _ := Mapped()
	want := func(when string, buffers int64) {
		t.Helper()
		if now, _ := Mapped(); now != start+buffers*Size(minWords) {
			t.Errorf("%s: %d bytes mapped, want %d", when, now-start, buffers*Size(minWords))
		}
	}
	Keep(start + 3*Size(minWords))
	Put(Get(minWords))
	Put(Get(2 * minWords))
	Shed()
	want("within the allowance", 3)
	Put(Get(4 * minWords))
	want("beyond it", 4)
	Shed()
	want("shed", 0)
	Put(Get(minWords))
	Trim()
	want("trimmed", 0)
}

// TestKeepIsABound: no more is given back than Keep demands, and the unused end of a buffer goes last.
func TestKeepIsABound(t *testing.T) {
	Trim()
	defer Trim()
	defer Keep(0)
	start, _ := Mapped()
	want := func(when string, units int64) {
		t.Helper()
		if now, _ := Mapped(); now != start+units*Size(minWords) {
			t.Errorf("%s: %d bytes mapped, want %d", when, now-start, units*Size(minWords))
		}
	}
	Keep(start + 13*Size(minWords))
	for _, units := range []int{10, 2, 1} {
		Put(Get(units * minWords))
	}
	Keep(start + 11*Size(minWords))
	Shed()
	want("the buffer of 2 units has gone", 11)
	reused := Get(8 * minWords)
	defer Put(reused)
	reused[len(reused)-1] = 7
	want("8 units lie in the buffer of 10", 11)
	defer Put(Get(3 * minWords))
	want("only what is asked for is left", 11)
	if reused[len(reused)-1] != 7 {
		t.Error("the shortened buffer has lost its last word")
	}
}

// cap1 is the size of the mapping for n words.
func cap1(n int) int {
	r := mapRegion(n)
	defer unmapRegion(r)
	return len(r.words)
}

// TestForeign: what did not come from Get is ignored, also when put twice.
func TestForeign(t *testing.T) {
	Put(nil)
	Put(make([]uint32, 2*minWords))
	a := Get(2 * minWords)
	Put(a)
	Put(a)
	x, y := Get(2*minWords), Get(2*minWords)
	if &x[0] == &y[0] {
		t.Error("one buffer handed out twice")
	}
	Put(x)
	Put(y)
	Trim()
}

// TestConcurrent: buffers in use never overlap.
func TestConcurrent(t *testing.T) {
	var wg sync.WaitGroup
	for w := range 4 {
		wg.Go(func() {
			for k := range 50 {
				b := Get(minWords + 1000*k*w)
				for i := 0; i < len(b); i += 4096 {
					b[i] = uint32(w)
				}
				for i := 0; i < len(b); i += 4096 {
					if b[i] != uint32(w) {
						t.Errorf("worker %d: word %d was overwritten", w, i)
						return
					}
				}
				Put(b)
			}
		})
	}
	wg.Wait()
	Trim()
}

// TestPopulate: pages are brought in whatever part of them a buffer covers, and the buffer
// keeps what it holds.
func TestPopulate(t *testing.T) {
	for _, n := range []int{0, 1, 5000, minWords, 40 << 20} {
		b := make([]byte, n)
		if n > 0 {
			b[0], b[n-1] = 1, 2
		}
		if err := populate(b[min(n, 1):]); err != nil {
			t.Log(err) // an old kernel
		}
		if n > 1 && (b[0] != 1 || b[n-1] != 2) {
			t.Errorf("%d bytes have changed", n)
		}
	}
	b := Get(4 * minWords)
	defer Put(b)
	for n := 0; n <= len(b); n += minWords {
		b[0], b[len(b)-1] = 1, 2
		if Ready(b[:n]); b[0] != 1 || b[len(b)-1] != 2 {
			t.Errorf("%d words ready: the buffer has changed", n)
		}
	}
}
