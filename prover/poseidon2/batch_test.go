package poseidon2

import (
	"fmt"
	"math"
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"rpp-node/prover/field"
	"rpp-node/prover/platform/kernels"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/poseidon2/internal/plan"
)

// useKernel selects a kernel of AVX-512 until the test ends.
func useKernel(tb testing.TB, a kernels.Arithmetic) {
	before := kernels.Selected()
	if kernels.Select(a.String()) != nil {
		testenv.SkipHardware(tb, "a CPU with avx512")
	}
	tb.Cleanup(func() { _ = kernels.Select(before) })
}

// checkBatch permutes one block of states in every place of batches of every size.
func checkBatch(t *testing.T, p *Perm, want, states []field.Elem) {
	t.Helper()
	b := p.batchFor(plan.MostBlocks*Lanes, 1)
	defer b.buffer.Put()
	for blocks := 1; blocks*Lanes <= b.capacity(); blocks++ {
		for k := range blocks {
			copy(b.block(k)[:], field.Words(states))
		}
		b.permute(blocks*Lanes, 0, p.width)
		for k := range blocks {
			if got := b.block(k)[:len(want)]; !slices.Equal(got, field.Words(want)) {
				t.Fatalf("constants %d, states %d: block %d of %d is %d, want %d", p.constants, states, k, blocks, got, want)
			}
		}
	}
}

// checkBlock compares a batch with the portable code, on extreme and random states.
func checkBlock(t *testing.T, p *Perm, rng *rand.Rand) {
	t.Helper()
	var states, want [][]field.Elem
	sources := wordSources(p.f, rng)
	for j := range Lanes {
		state := filled(p.width, 1, 0, sources[min(j, len(sources)-1)]).Initial
		states = append(states, slices.Clone(state))
		p.Permute(state)
		want = append(want, state)
	}
	checkBatch(t, p, sideBySide(p, want), sideBySide(p, states))
}

func TestFloatWithRandomConstants(t *testing.T) {
	testenv.Long(t)
	useKernel(t, kernels.Float)
	const sets = 1000
	for name, p := range instances {
		rng, served := rand.New(rand.NewPCG(uint64(p.width), 12)), 0
		for range sets {
			q := with(t, p, filledLike(p, randomWords(p.f, rng)))
			checkBlock(t, q, rng)
			if q.hasFloat() {
				served++
			}
		}
		t.Logf("%s: floating point serves %d of %d sets of constants", name, served, sets)
		if served < sets*9/10 {
			t.Errorf("%s: too many sets fall back to integers", name)
		}
	}
}

func TestFloatServesDefaultConstants(t *testing.T) {
	useKernel(t, kernels.Float)
	for name, p := range instances {
		if got := p.Kernel(); got != "avx512-float" {
			t.Errorf("%s has the kernel %s", name, got)
		}
		checkBlock(t, p, rand.New(rand.NewPCG(1, 13)))
	}
}

// With less headroom than the generator has proved, no constants fit. The integer kernel must then take over.
func TestConstantsBeyondTheLimits(t *testing.T) {
	useKernel(t, kernels.Float)
	for name, p := range instances {
		cramped := *p.arranged
		cramped.Headroom = int64(p.f.Modulus() / 4)
		q := build(p.f, &cramped, p.kernels, p.choice, p.constants)
		if got := q.Kernel(); got != "avx512-integer" {
			t.Errorf("%s has the kernel %s", name, got)
		}
		checkEntries(t, q, rand.New(rand.NewPCG(1, 14)))
	}
}

// The test recovers the offsets from the table with exact arithmetic, and checks what the generator's proof assumes.
func TestFloatTableIsWithinTheLimits(t *testing.T) {
	for name, p := range instances {
		rng, modulus := rand.New(rand.NewPCG(1, 15)), int64(p.f.Modulus())
		offsets := func(pairs []float64) (x []int64) {
			for pair := range slices.Chunk(pairs, 2) {
				multiple, _ := big.NewFloat(pair[1]).Int(nil)
				if step := pair[0] - plan.Bias; step < 0 || step >= plan.BiasGrain || math.Mod(pair[1], plan.BiasGrain) != 0 {
					t.Fatalf("%s: the constants %f are malformed", name, pair)
				}
				x = append(x, multiple.Sub(multiple, new(big.Int).Mul(big.NewInt(int64(pair[0])), big.NewInt(modulus))).Int64())
			}
			return x
		}
		for _, next := range wordSources(p.f, rng) {
			table := newFloatTable(with(t, p, filledLike(p, next)))
			if table == nil {
				continue
			}
			full := 2 * p.width * fullRoundsHalf
			for round := range slices.Chunk(offsets(slices.Concat(table[p.width:][:full], table[len(table)-full:])), p.width) {
				y := image(round)
				if max(slices.Max(y[:]), -slices.Min(y[:])) > p.arranged.Headroom || max(slices.Max(round), -slices.Min(round)) > p.arranged.MostOffset() {
					t.Errorf("%s: the offsets %d are too large", name, round)
				}
			}
			if x := offsets(table[p.width+full:][:2*p.PartialRounds()]); max(slices.Max(x), -slices.Min(x)) > modulus/2 {
				t.Errorf("%s: the offsets %d of the partial rounds are too large", name, x)
			}
		}
	}
}

// The clock makes each kernel win in turn. The digests must stay the same before, during and after the measurement.
func TestMeasurementChoosesTheKernel(t *testing.T) {
	useKernel(t, kernels.Fastest)
	defer clock.Store(nil)
	for slow, want := range []kernels.Arithmetic{kernels.Float, kernels.Integer} {
		var now time.Time
		readings := 0
		UseClock(func() time.Time {
			if readings%4 == 1+2*slow { // The integer kernel runs between the first two of four readings.
				now = now.Add(time.Microsecond)
			}
			readings++
			return now
		})
		p := instances["koala-bear-16"]
		p = build(p.f, p.arranged, p.kernels, new(choice), p.constants)
		pairs := someElems(p, rand.New(rand.NewPCG(1, 16)), 1<<16)
		first, got := make([]field.Elem, len(pairs)/2), make([]field.Elem, len(pairs)/2)
		p.CompressPairs(first, pairs)
		for calls := 0; readings == 0 && calls < 100; calls++ {
			if p.CompressPairs(got, pairs); !slices.Equal(got, first) {
				t.Fatal("the digests have changed")
			}
		}
		b := p.batchFor(4*Lanes, 1)
		if readings == 0 || (b.table != nil) != (want == kernels.Float) || p.Kernel() != want.String() {
			t.Errorf("after %d readings of the clock, the kernel is %s, want %s", readings, p.Kernel(), want)
		}
		b.buffer.Put()
	}
}

// BenchmarkFloatAgainstInteger alternates the two kernels of AVX-512, and reports the shortest runs and their ratio.
func BenchmarkFloatAgainstInteger(b *testing.B) {
	useKernel(b, kernels.Fastest)
	compare := func(name string, permutations int, work func()) {
		b.Run(name, func(b *testing.B) {
			least := [...]time.Duration{kernels.Integer: time.Hour, kernels.Float: time.Hour}
			for b.Loop() {
				for _, a := range []kernels.Arithmetic{kernels.Integer, kernels.Float} {
					_ = kernels.Select(a.String())
					start := time.Now()
					work()
					least[a] = min(least[a], time.Since(start))
				}
			}
			b.ReportMetric(float64(least[kernels.Integer])/float64(permutations), "integer-ns/perm")
			b.ReportMetric(float64(least[kernels.Float])/float64(permutations), "float-ns/perm")
			b.ReportMetric(float64(least[kernels.Float])/float64(least[kernels.Integer]), "ratio")
		})
	}
	for _, p := range perms {
		const blocks = 8
		name, rate := fmt.Sprintf("%s-%d", p.f.Name(), p.width), p.width-plan.Capacity
		src, dst := someElems(p, rand.New(rand.NewPCG(1, 17)), 64*blocks*rate), make([]field.Elem, 256*DigestLen)
		for _, n := range []int{16, 32, 48, 64} {
			rows := []Segment{{src, blocks * rate, blocks * rate}}
			compare(fmt.Sprintf("%s/rows=%d", name, n), n*blocks, func() { p.SpongeRows(dst[:n*DigestLen], rate, rows) })
		}
		if p.width == 2*DigestLen {
			compare(name+"/pairs=256", 256, func() { p.CompressPairs(dst, src) })
		}
	}
}
