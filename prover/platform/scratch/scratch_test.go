package scratch

import (
	"runtime"
	"slices"
	"sync"
	"testing"
	"unsafe"
)

func TestWipeClearsOnlyIdleBuffers(t *testing.T) {
	var pool Pool
	idle, used := pool.Get(100), pool.Get(100)
	Slice[uint32](idle)[24], Slice[uint32](used)[24] = 1, 2
	idle.Put()
	Wipe()
	if slices.Max(idle.bytes) != 0 || Slice[uint32](used)[24] != 2 {
		t.Errorf("the idle buffer holds %v, and the buffer in use holds %v", idle.bytes, used.bytes)
	}
}

func TestBuffersAreAlignedAndLargeEnough(t *testing.T) {
	var pool Pool
	for _, size := range []int{8, 24, 8, 5000} {
		b := pool.Get(size)
		if words := Slice[uint64](b); 8*len(words) < size || uintptr(unsafe.Pointer(&words[0]))%cacheLine != 0 {
			t.Errorf("asked for %d bytes, and got %d words at %p", size, len(words), words)
		}
		b.Put()
	}
}

func TestWipeLeavesConcurrentUsersAlone(t *testing.T) {
	var pool Pool
	var users sync.WaitGroup
	for user := range byte(4) {
		users.Go(func() {
			for range 500 {
				b := pool.Get(64)
				b.bytes[0] = user + 1
				runtime.Gosched()
				if b.bytes[0] != user+1 {
					t.Error("a buffer changed while it was in use")
				}
				b.Put()
				Wipe()
			}
		})
	}
	users.Wait()
}

func TestCollectedBuffersLeaveTheList(t *testing.T) {
	var pool Pool
	for range 20 {
		for range 100 {
			pool.Get(8)
		}
		runtime.GC()
	}
	if n := len(all.buffers); n > 1000 {
		t.Errorf("%d of 2000 collected buffers are still listed", n)
	}
}
