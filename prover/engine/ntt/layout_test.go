package ntt

import (
	"testing"
	"unsafe"
)

// TestLayout: the structs that kernels read are laid out as internal/gen has it.
func TestLayout(t *testing.T) {
	var p pass
	var w twiddle
	for _, c := range []struct {
		what      string
		got, want uintptr
	}{
		{"src", unsafe.Offsetof(p.src), 0},
		{"dst", unsafe.Offsetof(p.dst), 24},
		{"srcGap", unsafe.Offsetof(p.srcGap), 48},
		{"dstGap", unsafe.Offsetof(p.dstGap), 56},
		{"srcStep", unsafe.Offsetof(p.srcStep), 64},
		{"dstStep", unsafe.Offsetof(p.dstStep), 72},
		{"run", unsafe.Offsetof(p.run), 80},
		{"blocks", unsafe.Offsetof(p.blocks), 88},
		{"table", unsafe.Offsetof(p.table), 96},
		{"node", unsafe.Offsetof(p.node), 120},
		{"nodeStep", unsafe.Offsetof(p.nodeStep), 128},
		{"ahead", unsafe.Offsetof(p.ahead), 136},
		{"prime", unsafe.Offsetof(p.prime), 144},
		{"later", unsafe.Offsetof(p.later), 152},
		{"laterStep", unsafe.Offsetof(p.laterStep), 160},
		{"staged", unsafe.Offsetof(p.staged), 168},
		{"walks", unsafe.Offsetof(p.walks), 176},
		{"a walk", unsafe.Sizeof(p.walks[0]), 40},
		{"a walk's row", unsafe.Offsetof(p.walks[0].row), 0},
		{"a walk's place", unsafe.Offsetof(p.walks[0].at), 8},
		{"a walk's rows", unsafe.Offsetof(p.walks[0].rows), 16},
		{"a walk's run", unsafe.Offsetof(p.walks[0].run), 24},
		{"a walk's stride", unsafe.Offsetof(p.walks[0].stride), 32},
		{"places", unsafe.Offsetof(p.places), 256},
		{"places that are prefetched", gatherAhead, 4},
		{"a place", unsafe.Sizeof(p.places[0]), 8},
		{"a twiddle", unsafe.Sizeof(w), 8},
		{"a twiddle's quotient", unsafe.Offsetof(w.quotient), 0},
		{"a twiddle's factor", unsafe.Offsetof(w.w), 4},
	} {
		if c.got != c.want {
			t.Errorf("%s: %d, the kernels expect %d", c.what, c.got, c.want)
		}
	}
}
