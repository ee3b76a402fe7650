package ntt

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"time"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/guard"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/kernels"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/platform/span/threadclock"
)

// withTiles calls do as if RPP_NTT_TILES had the given value.
func withTiles(setting string, do func()) {
	before := tilesSetting
	defer func() { tilesSetting = before }()
	tilesSetting = func() string { return setting }
	do()
}

// checkTileBounds compares tiles with panels. The matrix and the workers' buffers lie between guard words, and values
// that are not extended in place lie beside an unreadable page.
func checkTileBounds(t *testing.T) {
	rng := rand.New(rand.NewPCG(6, 1))
	for i, c := range []struct {
		width, log, logBlowup int
		in                    Order
		inPlace               bool
	}{
		{257, 10, 1, Natural, true},   // The last tile has one column, and the last strip is narrow.
		{161, 10, 0, Natural, true},   // The buffer is too small for a full tile.
		{303, 10, 0, Natural, false},  // A narrow tile precedes the last 15 columns.
		{168, 10, 1, Reversed, false}, // The last tile fills a vector of AVX2.
		{32, 12, 1, Reversed, true},   // The rows are aligned, and a strip takes two passes.
	} {
		f := fields[i%len(fields)]
		from, shift := unit(rng, f), unit(rng, f)
		values := awkward(rng, f, c.width<<c.log)
		want := make([]field.Elem, len(values)<<c.logBlowup)
		ExtendTo(f, each, want, values, c.width, c.log, c.logBlowup, c.in, from, shift)

		for _, prefetches := range []bool{false, true} {
			all, got := guarded(make([]field.Elem, len(want)))
			source := guard.Copy(t, guard.Sides[i%len(guard.Sides)], values)
			if c.inPlace {
				source = got[:copy(got, values)]
			}
			around, store := guarded(make([]field.Elem, buffers(c.logBlowup)*panelColumns<<c.log))
			stores := &tileStores{rows: len(store) / panelColumns, idle: []matrix.Matrix{{Width: panelColumns, Values: store}}}
			e := newTiled(f, each, c.width, c.log, stores)
			e.prefetches = prefetches
			if prefetches { // Only a task with several tiles prefetches.
				e.each = threads(1)
			}
			e.extend(Cosets(got, c.width, c.log, c.logBlowup), source, c.in, from, shift)
			checkGuards(t, all)
			checkGuards(t, around)
			if !slices.Equal(got, want) || !c.inPlace && !slices.Equal(source, values) {
				t.Errorf("%+v, prefetching %v: the rows differ", c, prefetches)
			}
		}
	}
}

func TestTileBounds(t *testing.T) {
	defer func(words int) { streamWords = words }(streamWords)
	streamWords = 1
	everySet(t, checkTileBounds)

	// Go code with the vector length of AVX-512 checks on any CPU what those kernels require of their callers.
	t.Run("16 lanes", func(t *testing.T) {
		defer kernels.Use(kernels.Use(kernels.Portable))
		defer func(set kernelSet) { *portable = set }(*portable)
		checked := func(k kernel, streams bool) kernel {
			return func(p *pass) {
				if p.run%lane != 0 || streams && !(view{p.dst, 0, p.dstGap}).aligned() {
					t.Fatalf("a run of %d words has a partial vector, or is streamed to unaligned rows", p.run)
				}
				k(p)
			}
		}
		s := portable
		s.lanes = lane
		s.copy = checked(s.copy, false)
		for r := 1; r <= maxRadix; r++ {
			s.forwardStream[r] = checked(s.forwardLast[r], true)
			for _, k := range []*kernel{&s.forward[r], &s.forwardLast[r], &s.inverse[r], &s.inverseGather[r], &s.inverseLast[r]} {
				*k = checked(*k, false)
			}
		}
		checkTileBounds(t)
	})
}

func TestTilesFitTheBuffersOfPanels(t *testing.T) {
	for log := minBlockedLog; log <= 27; log++ {
		e := newTiled(nil, nil, wideColumns, log, &tileStores{rows: 1 << log})
		bytes := field.WordBytes * max(e.tile<<(log-e.top), 2*e.strip<<e.top)
		if most := ScratchBytes(wideColumns, log, 0, 1); bytes > most || e.tile%lane != 0 {
			t.Errorf("2^%d rows: tiles of %d columns take %d of %d bytes", log, e.tile, bytes, most)
		}
	}
	if !InBlocks(wideColumns, minBlockedLog, Panels(wideColumns)+1) {
		t.Error("tiles can have more workers than ScratchBytes counts")
	}
}

// The setting selects the method, which changes neither the rows nor the memory that stays mapped.
func TestTilesSetting(t *testing.T) {
	const width, log = 161, 13
	f := fields[0]
	values := random(rand.New(rand.NewPCG(6, 2)), f, width<<log)
	extend := func(setting string) (rows []field.Elem, loops int) {
		rows = make([]field.Elem, 2*len(values))
		counting := func(n int, body func(from, to int)) {
			loops++
			threads(3)(n, body)
		}
		withTiles(setting, func() { ExtendTo(f, counting, rows, values, width, log, 1, Natural, f.One(), f.Generator()) })
		return rows, loops
	}
	memory.Trim()
	before, _ := memory.Mapped()
	want, panelLoops := extend("off")
	got, tileLoops := extend("on")
	if !slices.Equal(got, want) || panelLoops != 1 || tileLoops < 3 {
		t.Errorf("equal rows: %v, with %d loops for panels and %d for tiles", slices.Equal(got, want), panelLoops, tileLoops)
	}
	memory.Trim()
	if now, _ := memory.Mapped(); now != before {
		t.Errorf("%d bytes are still mapped", now-before)
	}
}

// BenchmarkTiles compares the CPU times of both methods. Blow-up 1 is the change of coset in frugal mode.
func BenchmarkTiles(b *testing.B) {
	f := field.KoalaBear
	for _, s := range []struct {
		log, width, logBlowup int
		in                    Order
	}{{14, 2633, 1, Natural}, {14, 2633, 0, Reversed}, {15, 1312, 1, Natural}, {10, 11920, 2, Natural}, {17, 166, 1, Natural}} {
		b.Run(fmt.Sprintf("2^%d×%d/blowup=%d", s.log, s.width, 1<<s.logBlowup), func(b *testing.B) {
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			m := matrix.GetZero(1<<(s.log+s.logBlowup), s.width)
			defer m.Put()
			timed := func(setting string) time.Duration {
				start := threadclock.Now()
				withTiles(setting, func() { Extend(f, threads(1), m.Values, s.width, s.log, s.logBlowup, s.in, f.One(), f.Generator()) })
				return threadclock.Now() - start
			}
			timed("off") // This run takes the page faults.
			var tiles, panels time.Duration
			for b.Loop() {
				tiles += timed("on")
				panels += timed("off")
			}
			b.ReportMetric(float64(tiles)/float64(panels), "tiles/panels")
		})
	}
}
