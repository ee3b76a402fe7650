package field

import (
	"testing"
	"unsafe"
)

// TestLayout: the structs that kernels read are laid out as internal/gen has it.
func TestLayout(t *testing.T) {
	checkLayout[E](t, 20, 132, 152, 29)
	checkLayout[E8](t, 32, 288, 320, 46)
}

// checkLayout takes the size of an element, the offsets of the addend and of the space for the
// kernels' vectors, and the number of those vectors.
func checkLayout[T Element](t *testing.T, size, add, scratch, slots uintptr) {
	var s extState[T]
	for _, c := range []struct {
		what      string
		got, want uintptr
	}{
		{"p", unsafe.Offsetof(s.p), 0},
		{"mu", unsafe.Offsetof(s.mu), 4},
		{"w", unsafe.Offsetof(s.w), 8},
		{"wmu", unsafe.Offsetof(s.wmu), 12},
		{"one", unsafe.Offsetof(s.one), 16},
		{"half", unsafe.Offsetof(s.half), 20},
		{"m", unsafe.Offsetof(s.m), 24},
		{"the matrix", unsafe.Offsetof(s.words), 32},
		{"the addend", unsafe.Offsetof(s.words) + uintptr(Stride[T]())*size, add},
		{"an element", unsafe.Sizeof(s.words[0]), size},
	} {
		if c.got != c.want {
			t.Errorf("%s: %d, the kernels expect %d", c.what, c.got, c.want)
		}
	}
	// The vectors have 64 bytes each, and begin at an address that 64 divides.
	if left := unsafe.Sizeof(s) - scratch; left < slots*64+63 {
		t.Errorf("space of %d bytes for %d vectors", left, slots)
	}
}
