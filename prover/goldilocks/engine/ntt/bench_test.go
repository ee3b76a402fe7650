package ntt

import (
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"testing"
	"time"

	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/goldilocks/matrix"
	"rpp-node/prover/platform/kernels"
	"rpp-node/prover/platform/span/threadclock"
)

// BenchmarkExtend reports the least CPU time of an extension on one thread. A column needs log·2^log/2
// butterflies for the inverse transform and for each coset.
func BenchmarkExtend(b *testing.B) {
	f := field.Goldilocks
	for _, s := range []struct{ log, width, logBlowup int }{
		{8, 32, 3}, {10, 300, 1}, {13, 261, 3}, {16, 64, 3}, {16, 2, 3}, {16, 3, 3}, {16, 5, 3}, {20, 8, 1}, {20, 2, 1}, {22, 8, 1},
	} {
		for _, set := range kernels.Supported() {
			b.Run(fmt.Sprintf("2^%d×%d×%d/%s", s.log, s.width, 1<<s.logBlowup, set), func(b *testing.B) {
				defer kernels.Use(kernels.Use(set))
				runtime.LockOSThread()
				defer runtime.UnlockOSThread()
				m := matrix.Get(1<<(s.log+s.logBlowup), s.width)
				defer m.Put()
				copy(m.Values, random(rand.New(rand.NewPCG(7, 12)), f, s.width<<s.log))
				least := time.Duration(math.MaxInt64)
				for b.Loop() {
					start := threadclock.Now()
					Extend(f, alone, m.Values, s.width, s.log, s.logBlowup, Natural, f.One(), f.Generator())
					least = min(least, threadclock.Now()-start)
				}
				b.ReportMetric(least.Seconds()*1e3, "least-ms")
				b.ReportMetric(float64(least)/float64((1+1<<s.logBlowup)*s.log*s.width<<s.log/2), "ns/butterfly")
			})
		}
	}
}
