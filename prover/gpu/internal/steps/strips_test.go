package steps

import (
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/feed"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
)

// The staging area and the host's workers divide a strip at any cell.
func TestStripIsReadFromAnyCell(t *testing.T) {
	m := sampleMatrix(field.KoalaBear, 8, 3)
	for _, c := range []struct {
		in   ntt.Order
		from int
		rows []int
	}{{ntt.Natural, 0, []int{0, 1, 2, 3, 4, 5, 6, 7}}, {ntt.Natural, 4, []int{1, 3, 5, 7}}, {ntt.Natural, 2, []int{2, 6}}, {ntt.Reversed, 5, []int{5, 6, 7}}} {
		var want []uint32
		for _, row := range c.rows {
			want = append(want, field.Words(m.Row(row))...)
		}
		s := stripOf(m, c.in, c.from, c.from+len(c.rows))
		if s.Size() != len(want) {
			t.Errorf("%+v: %d cells, want %d", c, s.Size(), len(want))
		}
		for from := range want {
			for to := from + 1; to <= len(want); to++ {
				got := make([]uint32, to-from)
				if s.Read(got, from); !slices.Equal(got, want[from:to]) {
					t.Fatalf("%+v: the cells from %d to %d are wrong", c, from, to)
				}
			}
		}
	}
}

// A matrix arrives whole through two buffers, even if it is larger than the pinned blocks.
func TestUploadInStrips(t *testing.T) {
	const log, width, rows = 15, 133, 1 << 13
	d, m := open(t), sampleMatrix(field.KoalaBear, 1<<log, width)
	watch(d).pins, d.Workers = 3, cpu.For // two for the matrix, and one for all else
	v := d.newColumns(1<<log, width)
	defer d.Free(v.buffer)
	var ends []int
	d.uploadStrips(m, ntt.Natural, []view{v}, func(from, to int) { ends = append(ends, to/(to-from)) })
	if want := []int{1, 5, 9, 13, 2, 6, 10, 14, 3, 7, 11, 15, 4, 8, 12, 16}; !slices.Equal(ends, want) { // four strips of four parts
		t.Errorf("the ranges arrive in the order %v, want %v", ends, want)
	}
	if held, want := (d.LiveBytes+d.IdleBytes)/4, int64(len(m.Values)+2*rows*width); held != want {
		t.Errorf("the GPU holds %d words, want %d", held, want)
	}
	must(t, d.compare("the matrix", v, func(row, column int) field.Elem { return m.Row(field.ReverseBits(row, log))[column] }))
}

// The GPU reads registered memory itself, and sees what was last written there. OpenCL gets a copy instead.
func TestUploadFromRegisteredMemory(t *testing.T) {
	const log = 11
	d := open(t)
	w := watch(d)
	words := memory.Get(1 << 18)
	defer memory.Put(words)
	err := d.Register(words)
	if strings.HasPrefix(d.Name, "cuda") != (err == nil) {
		t.Fatalf("%s: %v", d.Name, err)
	}
	defer d.Unregister(words)
	defer d.smallStrips()()
	for _, width := range []int{3, gpusize.Strip + 5, 101} {
		m := matrix.Over(words[7:][:width<<log], width)
		copy(m.Values, sampleMatrix(field.KoalaBear, 1<<log, width).Values)
		v := d.newColumns(1<<log, width)
		d.uploadMatrix(m, ntt.Natural, v)
		must(t, d.compare("the matrix", v, func(row, column int) field.Elem { return m.Row(field.ReverseBits(row, log))[column] }))
		d.Free(v.buffer)
	}
	if copied := len(w.pinned) > 1; copied != (err != nil) { // The downloads need one block.
		t.Errorf("the host has copied the rows: %t, after the registration's error %v", copied, err)
	}
}

// tallScene has a trace of two tiles of the NTT, and makes the device upload it in two strips.
func tallScene(d *Device, width int) *scene {
	sc := newScene(field.KoalaBear4, tileBits+1, width, false)
	sc.fri.LogBlowup = 1
	d.setStripCells(len(sc.trace.Values) / 2)
	return sc
}

// The extension of a tall trace begins during its upload. Here each tile has rows of both strips, and masks.
func TestTallTraceInStrips(t *testing.T) {
	d := open(t)
	sc := tallScene(d, gpusize.Strip+1)
	sc.protocol.Hiding = system.Hiding{RandomCodewords: 4, Salt: 4, FoldSalt: 4}
	sc.order(t).same(t, d)
	wantOnGPU(t, d, "a tall trace")
}

// A strip is uploaded on the second stream. That waits for the kernels that have used the strip's buffer, but not for those
// of the previous strip.
func testStripsOverlapKernels(t *testing.T) {
	d := open(t)
	const strips = 4
	sc := tallScene(d, copyRunWords)
	d.setStripCells(len(sc.trace.Values) / strips)
	k := sc.order(t).Key
	r := begin[field.E](d, shard.NewJob(k.Sys, k.Prep, k.Programs, []int{sc.logRows}, nil, lowCrown), []matrix.Matrix{sc.trace})
	defer r.Release()
	d.Drain()
	calls := traced(t, func() {
		r.commitment(system.Main)
		d.Drain()
	})
	must(t, d.Err)
	var arranged, uploads []feed.Call
	var barriers []int // for each upload, the latest operation for which its stream waits
	awaited := map[int]int{}
	for _, c := range calls {
		switch {
		case c.Kernel == "transposeParts":
			arranged = append(arranged, c)
		case c.Kind == "await":
			awaited[c.Stream] = c.Awaits
		case c.Kind == "up":
			uploads, barriers = append(uploads, c), append(barriers, awaited[c.Stream])
		}
	}
	if len(uploads) != strips || len(arranged) != strips {
		t.Fatalf("%d uploads and %d launches for %d strips: %+v", len(uploads), len(arranged), strips, calls)
	}
	for i := 2; i < strips; i++ {
		besideKernels := uploads[i].Stream != arranged[i].Stream && barriers[i] < arranged[i-1].ID
		if !besideKernels || barriers[i] < arranged[i-2].ID {
			t.Errorf("strip %d must wait for strip %d, and not for strip %d: %+v", i, i-2, i-1, calls)
		}
	}
}
