package steps

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/hardware"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
)

// These tests need no GPU. Their device loses everything, so it is right exactly if all its inputs are zero. The
// kernels of the checks are tested by lossesGate.

// blank is a driver that computes nothing, and whose memory reads as zeros.
type blank struct {
	driver.Driver
	pinned  []uint32 // shared by the devices of one test
	buffers driver.Buffer
}

func (*blank) Build(_, _ string) (driver.Program, error)            { return 1, nil }
func (*blank) Kernel(driver.Program, string) (driver.Kernel, error) { return 1, nil }
func (*blank) Available() (int64, error)                            { return 1 << 32, nil }
func (*blank) Free(driver.Buffer) error                             { return nil }
func (*blank) Upload(driver.Buffer, int, []uint32, bool) error      { return nil }
func (*blank) Launch(driver.Kernel, int, int, []driver.Arg) error   { return nil }
func (*blank) Fence() error                                         { return nil }
func (*blank) Flush() error                                         { return nil }
func (*blank) Wait() error                                          { return nil }
func (*blank) WaitUploads() error                                   { return nil }

func (b *blank) Alloc(int) (driver.Buffer, error) {
	b.buffers++
	return b.buffers, nil
}

func (b *blank) Pin(words int) ([]uint32, error) {
	if b.pinned == nil {
		b.pinned = make([]uint32, words)
	}
	return b.pinned, nil
}

func (*blank) Download(pinned []uint32, _ driver.Buffer, _ int) error {
	clear(pinned)
	return nil
}

// oneMask is a generator whose only element that is not zero is at a position of a stream.
type oneMask struct {
	stream   mask.Stream
	position int
}

var noMask = oneMask{position: -1}

func (m oneMask) Fill(dst []field.Elem, s mask.Stream, from int) {
	clear(dst)
	if at := m.position - from; s == m.stream && at >= 0 && at < len(dst) {
		dst[at] = 1
	}
}

// blankGPU runs a small hiding circuit with lookups on a blank driver.
type blankGPU struct {
	*shard.Job
	driver blank
	last   *run[field.E] // Later runs use its device, whose programs take long to write.
	trace  matrix.Matrix
}

func newBlankGPU(t *testing.T) *blankGPU {
	sc := newScene(field.KoalaBear4, 5, gpusize.Strip+3, true)
	sc.protocol.Hiding = system.Hiding{RandomCodewords: 4, Salt: 4, FoldSalt: 4}
	o := sc.order(t)
	j := shard.NewJob(o.Key.Sys, o.Key.Prep, o.Key.Programs, o.Statement.LogHeights, o.Statement.Publics, shard.Plan{LogCrown: 2})
	return &blankGPU{Job: j, trace: matrix.New(1<<sc.logRows, sc.trace.Width)}
}

// commit returns a run that has uploaded the masks and salts of all commitments.
func (c *blankGPU) commit(masks oneMask) *run[field.E] {
	c.Masks = masks
	d := withDriver(hardware.Info{MemoryBytes: 1 << 32}, &c.driver)
	if c.last != nil {
		c.last.Release()
		d = c.last.Device
	}
	d.setStripCells(1) // The trace is checked in two bands.
	r := begin[field.E](d, c.Job, []matrix.Matrix{c.trace})
	c.last = r
	for _, round := range c.Rounds {
		if round.Kind != system.Preprocessed {
			r.deriveAhead(round.Kind)
		}
		r.commitments[round.Kind] = r.allocate(round.Kind)
	}
	return r
}

// verdict returns the error with which the run would answer its next step.
func (r *run[T]) verdict() error {
	r.wait()
	r.runChecks()
	return r.Err
}

// streamWidths gives the elements in a row of each stream that masks a matrix.
func (c *blankGPU) streamWidths(k system.RoundKind, m system.Mat) map[mask.Purpose]int {
	widths := map[mask.Purpose]int{mask.Salts: gpusize.SaltOf(c.Job, k)}
	switch k {
	case system.Preprocessed:
		return nil
	case system.Random:
		widths[mask.Polynomial] = m.Width
	case system.Quotient:
		widths[mask.Columns] = c.Sys.RandomColumns(k)
		if m.Chunk == 0 { // The mask of the last chunk has no stream.
			widths[mask.Quotient] = m.Width
		}
	default:
		widths[mask.Columns], widths[mask.Rows] = c.Sys.RandomColumns(k), m.Width
	}
	return widths
}

// edges returns the first and the last of so many columns, and those on both sides of the border between two bands.
func edges(width int) []int {
	columns := slices.DeleteFunc([]int{0, gpusize.Strip - 1, gpusize.Strip}, func(column int) bool { return column >= width-1 })
	return append(columns, width-1)
}

func TestEveryMaskAndTheTraceAreChecked(t *testing.T) {
	c := newBlankGPU(t)
	check := func(name string, masks oneMask, want error) {
		r := c.commit(masks)
		r.checkInputs()
		if err := r.verdict(); !errors.Is(err, want) {
			t.Errorf("%s: the result is %v, want %v", name, err, want)
		}
	}
	check("nothing is lost", noMask, nil)
	for _, column := range edges(c.trace.Width) {
		c.trace.Row(7)[column] = 1
		check(fmt.Sprint("column ", column, " of the trace"), noMask, shard.ErrWrong)
		clear(c.trace.Values)
	}
	for _, round := range c.Rounds {
		for mat, m := range round.Mats {
			for purpose, width := range c.streamWidths(round.Kind, m) {
				for _, column := range edges(width) {
					lost := oneMask{mask.Stream{Purpose: purpose, Commitment: uint8(round.Kind), Index: mat}, width + column}
					check(fmt.Sprintf("%+v", lost), lost, shard.ErrWrong)
				}
			}
		}
	}
}

// The GPU computes the mask of a table's last chunk, so the masks of the chunks must be seen to cancel.
func TestMaskOfTheLastChunkIsChecked(t *testing.T) {
	c := newBlankGPU(t)
	last := len(c.Round(system.Quotient).Mats) - 1
	first := oneMask{stream: mask.Stream{Purpose: mask.Quotient, Commitment: uint8(system.Quotient)}}
	for masks, want := range map[oneMask]error{noMask: nil, first: shard.ErrWrong} {
		r := c.commit(masks)
		r.checkMatrix(r.commitments[system.Quotient].mats[last], system.Quotient, last)
		if err := r.verdict(); !errors.Is(err, want) {
			t.Errorf("%+v: the result is %v, want %v", masks, err, want)
		}
	}
}

// Shards move between participants, so any step after the commitments may be the first that a GPU sees.
func TestEveryLaterStepChecksTheMasks(t *testing.T) {
	c := newBlankGPU(t)
	lost := oneMask{stream: mask.Stream{Purpose: mask.Rows, Commitment: uint8(system.Main)}}
	for _, s := range []shard.Step{
		{Kind: shard.Open}, {Kind: shard.Reduce}, {Kind: shard.Fold}, {Kind: shard.CommitFold}, {Kind: shard.Gather},
		{Kind: shard.Query, Tree: shard.TreeID{Round: system.Main}}, {Kind: shard.Query, Tree: shard.TreeID{Folding: true}},
	} {
		r := c.commit(lost)
		if s.Kind == shard.Query && !s.Tree.Folding { // This GPU has made only the queried commitment.
			r.commitments = map[system.RoundKind]*commitment{system.Main: r.commitments[system.Main]}
		}
		r.catchUp(&s)
		if err := r.verdict(); !errors.Is(err, shard.ErrWrong) {
			t.Errorf("%s of %+v: the result is %v", s.Kind, s.Tree, err)
		}
	}
}

func TestSaltsOfACodewordAreChecked(t *testing.T) {
	c := newBlankGPU(t)
	for masks, want := range map[oneMask]error{noMask: nil, {stream: mask.Stream{Purpose: mask.Salts, Commitment: mask.Folding}}: shard.ErrWrong} {
		r := c.commit(masks)
		_, done := r.saltedRows(r.newColumns(16, 8), shard.TreeID{Folding: true}, shardRange{0, 1})
		done()
		if err := r.verdict(); !errors.Is(err, want) {
			t.Errorf("%+v: the result is %v, want %v", masks, err, want)
		}
	}
}

func TestSubtreeIsHashedTwiceAndSampled(t *testing.T) {
	c, id := newBlankGPU(t), shard.TreeID{Round: system.Main}
	for first, want := range map[merkle.Digest]error{{}: nil, {7: 1}: shard.ErrWrong} {
		r := c.commit(noMask)
		r.hashAgain(&subtree{leaves: 8, top: []merkle.Digest{{}, first}}, id, 2)
		if err := r.verdict(); !errors.Is(err, want) {
			t.Errorf("the first top ends with %x: the result is %v, want %v", first, err, want)
		}
	}
	r := c.commit(noMask)
	rows := r.commitments[system.Main].mats[0]
	r.commitments[system.Main].blocks = map[int]view{rows.height: rows}
	r.subtree(id, shardRange{0, 1})
	if err := r.verdict(); !errors.Is(err, shard.ErrWrong) {
		t.Errorf("a subtree of zeros gives %v", err)
	}
}
