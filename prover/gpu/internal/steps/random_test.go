package steps

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/system"
)

// Uploaded masks cover a part of their matrix's columns, whose copy may or may not fit the other columns.
func TestMasksReachTheirPlaces(t *testing.T) {
	d := open(t)
	for _, c := range []struct{ width, random int }{{2, 5}, {2, 70}, {70, 4}} {
		sc := newScene(field.KoalaBear4, 6, c.width, false)
		sc.fri.LogBlowup, sc.protocol.Hiding = 1, system.Hiding{RandomCodewords: c.random, Salt: 5, FoldSalt: 7}
		sc.order(t).same(t, d)
		wantOnGPU(t, d, fmt.Sprintf("%+v", c))
	}
}

// sourceWatch is a driver that notices if the source of an upload changes too early, and can fail in a wait for uploads.
type sourceWatch struct {
	driver.Driver
	t              *testing.T
	pending        [][2][]uint32 // the source of each upload with overlap, and a copy
	waits, failsAt int
}

func (w *sourceWatch) Upload(dst driver.Buffer, at int, pinned []uint32, overlap bool) error {
	if overlap {
		w.pending = append(w.pending, [2][]uint32{pinned, slices.Clone(pinned)})
	}
	return w.Driver.Upload(dst, at, pinned, overlap)
}

func (w *sourceWatch) complete() {
	for _, p := range w.pending {
		if !slices.Equal(p[0], p[1]) {
			w.t.Error("pinned memory has changed during its upload")
		}
	}
	w.pending = nil
}

func (w *sourceWatch) Wait() error {
	w.complete()
	return w.Driver.Wait()
}

func (w *sourceWatch) WaitUploads() error {
	if w.waits++; w.waits == w.failsAt {
		return errors.New("fallen off the bus")
	}
	w.complete()
	return w.Driver.WaitUploads()
}

// The host fills a block again only after its uploads. Whichever wait for them fails, the CPU makes the same proof.
func TestDoubleBufferWaitsForItsUploads(t *testing.T) {
	d, prove := open(t), lossyProver(t, true, 35)
	defer d.smallStrips()()
	w := &sourceWatch{Driver: d.Driver, t: t}
	d.Driver = w
	want, err := prove(nil)
	must(t, err)
	check := func(failsAt, fallbacks int) {
		w.waits, w.failsAt = 0, failsAt
		got, err := prove(d)
		if u := d.Usage(); !slices.Equal(got, want) || u.Fallbacks != fallbacks {
			t.Errorf("with a failure in wait %d, the proof differs or has other fallbacks: %v, %+v", failsAt, err, u)
		}
	}
	check(0, 0)
	if w.waits < 2 {
		t.Fatalf("%d waits show that no block was used again", w.waits)
	}
	for at := range w.waits {
		check(at+1, 1)
	}
	check(0, 0)
}

// stuckColumn is a driver whose kernel set always writes ones to the last column of a matrix of one shape.
type stuckColumn struct {
	driver.Driver
	set           driver.Kernel
	height, width int
}

func (s stuckColumn) Launch(k driver.Kernel, groups, columns int, args []driver.Arg) error {
	const items, firstColumn, word = 0, 3, 6 // the positions of the arguments
	err := s.Driver.Launch(k, groups, columns, args)
	affected := k == s.set && columns == s.width && int(args[items].Value) == s.height
	if err != nil || !affected {
		return err
	}
	args = slices.Clone(args)
	args[firstColumn].Value += uint64(s.width - 1)
	args[word].Value = 1
	return s.Driver.Launch(k, groups, 1, args)
}

// The GPU both computes and checks the mask of a table's last chunk, so a fault that recurs in the check must not
// cancel. The last column is a random column, which no constraint determines.
func TestRecurringFaultInTheLastMaskIsDetected(t *testing.T) {
	d, prove := open(t), lossyProver(t, true, 35)
	set, err := d.Kernel(moving, "set")
	must(t, err)
	d.Driver = stuckColumn{Driver: d.Driver, set: set, height: 32, width: field.KoalaBear4.D + 4}
	if _, err := prove(d); !errors.Is(err, shard.ErrWrong) || !strings.Contains(err.Error(), "quotient masks") {
		t.Errorf("the result is %v, want wrong quotient masks", err)
	}
}
