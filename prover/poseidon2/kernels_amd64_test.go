package poseidon2

import (
	"math/rand/v2"
	"reflect"
	"runtime"
	"testing"

	"rpp-node/prover/platform/kernels"
)

// withoutIFMA runs work as on a processor that lacks IFMA, if the IFMA kernels are active.
func withoutIFMA(work func()) {
	if ifma() {
		hasIFMA = false
		defer func() { hasIFMA = true }()
		work()
	}
}

// A library in the process may have changed the rounding mode of a thread. The kernel must neither depend on it nor change it.
func TestFloatIgnoresTheRoundingMode(t *testing.T) {
	useKernel(t, kernels.Float)
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	const masked, down, up, towardZero, flushToZero, flags = 0x1f80, 0x2000, 0x4000, 0x6000, 0x8040, 0x3f
	defer swapControlAVX512(swapControlAVX512(masked))
	for _, mode := range []uint32{down, up, towardZero, flushToZero} {
		for _, p := range perms {
			swapControlAVX512(masked | mode)
			checkBlock(t, p, rand.New(rand.NewPCG(uint64(mode), 18)))
			if got := swapControlAVX512(masked) &^ flags; got != masked|mode {
				t.Errorf("MXCSR is %#x after the kernel, want %#x", got, masked|mode)
			}
		}
	}
}

// The choice does not execute a kernel, so this test needs neither instruction set.
func TestChoiceOfNarrowKernel(t *testing.T) {
	defer kernels.Use(kernels.Active())
	for _, c := range []struct {
		set   kernels.Set
		count int
		want  narrowKernel
	}{
		{kernels.AVX2, Lanes, permuteKB16AVX2},
		{kernels.AVX512, fewLanes, permuteKB16AVX2},
		{kernels.AVX512, fewLanes + 1, permuteNarrowKB16AVX512},
		{kernels.AVX512, Lanes, permuteNarrowKB16AVX512},
	} {
		kernels.Use(c.set)
		got := instances["koala-bear-16"].kernels.narrowFor(c.count)
		if reflect.ValueOf(got).Pointer() != reflect.ValueOf(c.want).Pointer() {
			t.Errorf("%s: %d states get the wrong kernel", c.set, c.count)
		}
	}
}
