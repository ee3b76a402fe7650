package poseidon2

import (
	"reflect"
	"testing"

	"rpp-node/prover/kernels"
)

// withoutIFMA runs work as on a processor that lacks IFMA, if the IFMA kernels are active.
func withoutIFMA(work func()) {
	if ifma() {
		hasIFMA = false
		defer func() { hasIFMA = true }()
		work()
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
