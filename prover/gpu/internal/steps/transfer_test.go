package steps

import (
	"errors"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/hardware"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
)

// watched is a driver with little memory, that counts the waits and the copies, and can fail in a wait.
type watched struct {
	driver.Driver
	free, claimed   int64 // bytes that Alloc can give, and how many more Available claims
	sizes           map[driver.Buffer]int64
	pins            int // blocks that Pin can give
	pinned          [][]uint32
	waits, failsAt  int
	copies, flushes int
}

func watch(d *Device) *watched {
	w := &watched{Driver: d.Driver, free: 1 << 40, sizes: map[driver.Buffer]int64{}, pins: math.MaxInt}
	d.Driver = w
	return w
}

func (w *watched) Available() (int64, error) { return w.free + w.claimed, nil }

func (w *watched) Alloc(words int) (driver.Buffer, error) {
	if w.free < 4*int64(words) {
		return 0, errors.New("out of memory")
	}
	b, err := w.Driver.Alloc(words)
	w.sizes[b] = 4 * int64(words)
	w.free -= w.sizes[b]
	return b, err
}

func (w *watched) Free(b driver.Buffer) error {
	w.free += w.sizes[b]
	delete(w.sizes, b)
	return w.Driver.Free(b)
}

func (w *watched) Pin(words int) ([]uint32, error) {
	if w.pins--; w.pins < 0 {
		return nil, errors.New("out of pinned memory")
	}
	block, err := w.Driver.Pin(words)
	clear(block) // A driver may leave anything there.
	w.pinned = append(w.pinned, block)
	return block, err
}

func (w *watched) Unpin(block []uint32) error {
	w.pinned = slices.DeleteFunc(w.pinned, func(b []uint32) bool { return &b[0] == &block[0] })
	return w.Driver.Unpin(block)
}

// hasPinnedData reports whether any pinned word is not zero.
func (w *watched) hasPinnedData() bool {
	return slices.ContainsFunc(w.pinned, func(block []uint32) bool { return slices.Max(block) != 0 })
}

// wantWiped checks that the pinned memory and all buffers but the residents hold only zeros.
func (w *watched) wantWiped(t *testing.T, d *Device) {
	t.Helper()
	if w.hasPinnedData() {
		t.Error("the pinned memory is not wiped")
	}
	buffers := maps.Clone(w.sizes)
	for _, kept := range d.Residents {
		maps.DeleteFunc(buffers, func(b driver.Buffer, _ int64) bool { return kept.Buffers[b] > 0 })
	}
	if len(buffers) == 0 {
		t.Error("the device has kept no buffer")
	}
	for b, bytes := range buffers {
		left := d.download(b, 0, int(bytes/field.WordBytes))
		if d.wait(); d.Err != nil || slices.Max(left) != 0 {
			t.Errorf("a buffer of %d bytes is not wiped: %v", bytes, d.Err)
		}
	}
}

func (w *watched) Upload(dst driver.Buffer, at int, pinned []uint32, overlap bool) error {
	w.copies++
	return w.Driver.Upload(dst, at, pinned, overlap)
}

func (w *watched) Download(pinned []uint32, src driver.Buffer, at int) error {
	w.copies++
	return w.Driver.Download(pinned, src, at)
}

func (w *watched) Flush() error {
	w.flushes++
	return w.Driver.Flush()
}

func (w *watched) Wait() error {
	if w.waits++; w.waits == w.failsAt {
		return errors.New("fallen off the bus")
	}
	return w.Driver.Wait()
}

// withDriver returns a device on any driver.
func withDriver(info hardware.Info, d driver.Driver) *Device { return New(hardware.New(info, d)) }

// examProver returns a function that makes the proof of the standard exam, on an accelerator or on the CPU.
func examProver(t *testing.T, logShards int) func(shard.Accelerator) string {
	e := standardExam(field.KoalaBear4, merkle.Keccak)
	e.plan.LogShards = logShards
	return proverOf(t, e)
}

// proverOf is examProver for any exam.
func proverOf(t *testing.T, e *exam) func(shard.Accelerator) string {
	k, w, err := e.set()
	must(t, err)
	t.Cleanup(k.Release)
	return func(a shard.Accelerator) string {
		p, err := stark.Prove(k, w, stark.Options{Device: cpu, Plan: e.plan, Force: true, Accelerator: a})
		must(t, err)
		return string(k.Sys.Codec().Encode(nil, p))
	}
}

// A warm proof waits once for each of three commitments, the openings, three rounds of folding, the last
// codeword and the queries, however many shards there are. The proof of work takes at most one wait for each shard.
func TestWaits(t *testing.T) {
	d := open(t)
	for logShards := range 3 {
		prove := examProver(t, logShards)
		prove(d)
		d.Usage()
		same := prove(d) == prove(nil)
		if u := d.Usage(); !same || u.Fallbacks > 0 || u.Waits > 9+1<<logShards {
			t.Errorf("2^%d shards: the proof is the CPU's: %t, %+v", logShards, same, u)
		}
	}
}

func TestStartFlushes(t *testing.T) {
	d, e := open(t), standardExam(field.KoalaBear4, merkle.Keccak)
	k, witness, err := e.set()
	must(t, err)
	defer k.Release()
	w, job := watch(d), begin[field.E](d, shard.NewJob(k.Sys, k.Prep, k.Programs, e.logs, witness.Publics, e.plan), witness.Traces)
	defer job.Release()
	if job.Start(&shard.Step{Kind: shard.Commit}, []int{0}, cpu); w.flushes != 1 || w.waits != 0 || d.Err != nil {
		t.Errorf("%d flushes and %d waits: %v", w.flushes, w.waits, d.Err)
	}
}

// The CPU makes the same proof whichever wait fails, also while only the GPU has the quotient.
func TestFailingWait(t *testing.T) {
	failEachWait(t, open(t), examProver(t, 1))
}

// In a hiding proof, the CPU masks the tables of the crown while only the GPU has the lookup columns and the
// quotient of the others.
func TestHidingWithCrown(t *testing.T) {
	e := standardExam(field.KoalaBear4, merkle.Keccak)
	e.logs, e.widths, e.protocol = []int{6, 5}, []int{3, 3}, new(system.DefaultProtocol(e.hash, e.fri))
	e.protocol.Format, e.protocol.Hiding = system.Format08, system.Hiding{RandomCodewords: 4, Salt: 4, FoldSalt: 4}
	e.plan = shard.Plan{LogCrown: e.logs[1] + 1 + e.fri.LogBlowup} // the committed height of the shorter table
	failEachWait(t, open(t), proverOf(t, e))
}

// failEachWait compares the CPU's proof with that of a sound device, and with those in which one wait fails.
func failEachWait(t *testing.T, d *Device, prove func(shard.Accelerator) string) {
	w, want := watch(d), prove(nil)
	if prove(d) != want {
		t.Error("the proof differs from that of the CPU")
	}
	wantOnGPU(t, d, "no failure")
	for at := range w.waits {
		w.waits, w.failsAt = 0, at+1
		same := prove(d) == want
		if u := d.Usage(); !same || u.Fallbacks != 1 {
			t.Errorf("wait %d: the proof is the CPU's: %t, %+v", at, same, u)
		}
	}
	w.failsAt = 0
}

// Copies may be larger than the staging area, here of one block.
func TestLargeCopies(t *testing.T) {
	d := open(t)
	watch(d).pins, d.Workers = 1, cpu.For
	words := make([]uint32, 2*hardware.BlockWords+77)
	for i := range words {
		words[i] = rand.Uint32()
	}
	b := d.Upload(words)
	got := d.download(b, 5, len(words)-5)
	d.Free(b)
	d.wait()
	if d.Err != nil || !slices.Equal(field.Words(got), words[5:]) {
		t.Errorf("other words came back: %v", d.Err)
	}
}

func TestWipe(t *testing.T) {
	d, prove := open(t), examProver(t, 0)
	w := watch(d)
	prove(d)
	held, used := d.IdleBytes, w.hasPinnedData()
	if d.Wipe(); !used || d.IdleBytes != held {
		t.Errorf("pinned memory was used: %t; %d of %d bytes are kept", used, d.IdleBytes, held)
	}
	d.Usage()
	if d.Wipe(); d.Usage() != (hardware.Usage{}) {
		t.Error("a device that is wiped is wiped again")
	}
	w.wantWiped(t, d)
	if d.Trim(); len(w.sizes) != 0 || len(w.pinned) != 0 {
		t.Errorf("%d buffers and %d pinned blocks are left", len(w.sizes), len(w.pinned))
	}
}

// Idle buffers are freed for a proof, whether or not the driver has said how little is free.
func TestIdleBuffersAreFreedForNewBuffers(t *testing.T) {
	prove := examProver(t, 0)
	for _, claimed := range []int64{0, 1 << 30} {
		d := open(t)
		w := watch(d)
		d.Free(d.alloc(1 << 20))
		w.free, w.claimed = 0, claimed
		if prove(d); d.Counts.Fallbacks > 0 || d.Counts.Tasks == 0 {
			t.Errorf("%d bytes claimed: %+v", claimed, d.Counts)
		}
		d.Trim()
		w.free = 0
		if prove(d); d.Counts.Fallbacks != 1 || !strings.Contains(d.Counts.Failure, "MiB") && !strings.Contains(d.Counts.Failure, "out of memory") {
			t.Errorf("%d bytes claimed and none free: %+v", claimed, d.Counts)
		}
	}
}

// A job may take more than the device's share of the GPU, but the device does not keep it.
func TestShare(t *testing.T) {
	d, prove := open(t), examProver(t, 0)
	if prove(d); d.IdleBytes == 0 {
		t.Error("a device that has the GPU to itself keeps nothing")
	}
	d.Share(int(hardware.UsableBytes(d.Info)/d.IdleBytes)*2, nil)
	if prove(d); d.Counts.Fallbacks > 0 || d.IdleBytes > 0 {
		t.Errorf("%d bytes are kept: %+v", d.IdleBytes, d.Counts)
	}
}

// A job has the turn during its first wait, and gives it back even if that wait fails. A small job takes no turn.
func TestTurn(t *testing.T) {
	d, e := open(t), standardExam(field.KoalaBear4, merkle.Keccak)
	w, tallest := watch(d), slices.Max(e.logs)+e.fri.LogBlowup
	for _, c := range []struct {
		levels, failsAt int
		want            []int // the number of waits when the turn is taken, and when it is given back
	}{{turnLevels, 0, []int{0, 1}}, {turnLevels, 1, []int{0, 1}}, {turnLevels - 1, 0, nil}} {
		e.plan.LogCrown = tallest - c.levels
		prove := proverOf(t, e)
		var waits []int
		w.waits, w.failsAt = 0, c.failsAt
		d.Share(2, func() func() {
			waits = append(waits, w.waits)
			return func() { waits = append(waits, w.waits) }
		})
		if prove(d); !slices.Equal(waits, c.want) {
			t.Errorf("%+v: the turn was taken and given back after %v waits", c, waits)
		}
	}
}

// Constants and results arrive whole and in order, also if they exceed a box or the staging area, and they need few copies.
func TestBatches(t *testing.T) {
	d := open(t)
	w := watch(d)
	w.pins = 1
	table := sampleMatrix(field.KoalaBear, 1000, 3)
	v := byRows(d.Upload(field.Words(table.Values)), table.Height(), table.Width)
	defer d.Free(v.buffer)
	pickAll := func(counts ...int) {
		var lists [][]uint32
		var picked []matrix.Matrix
		for _, n := range counts {
			rows := make([]uint32, n)
			for i := range rows {
				rows[i] = uint32((n + 7*i) % table.Height())
			}
			lists, picked = append(lists, rows), append(picked, d.pick(v, rows))
		}
		d.wait()
		must(t, d.Err)
		for k, rows := range lists {
			for i, row := range rows {
				if !slices.Equal(picked[k].Row(i), table.Row(int(row))) {
					t.Fatalf("list %d of %v: row %d is wrong", k, counts, i)
				}
			}
		}
	}
	pickAll(5, hardware.BoxWords/4, hardware.BoxWords/4, hardware.BoxWords+1, 1, 3*hardware.BoxWords, 2)
	d.move.pick(pickArgs{to: make([]field.Elem, 1), from: v, width: 1, rows: hardware.ConstantsOf(make([]uint32, 4*hardware.BoxWords))})
	d.Free(d.alloc(1))
	if live := d.LiveBytes / 4; live > 2*hardware.BoxWords {
		t.Errorf("%d words are in use, so large constants stay beside later buffers", live)
	}
	d.wait()
	w.copies = 0
	if pickAll(1, 2, 3, 0, 500, 7); w.copies != 2 {
		t.Errorf("%d copies, want one upload and one download", w.copies)
	}
}

// A result of elements stays aligned behind a result of an odd number of words.
func TestResultsAreAligned(t *testing.T) {
	log := new(argumentLog)
	m := hardware.Module{GPU: withDriver(hardware.Info{MemoryBytes: 1 << 30}, log).GPU, Program: moving}
	m.Launch("first", 1, 1, hardware.Result(make([]uint32, 3), 1))
	m.Launch("second", 1, 1, hardware.Result(make([]uint32, 2), 2))
	m.Launch("third", 1, 1, hardware.Result(make([]uint32, 1), 1))
	if want := []uint64{0, 2, 6}; !slices.Equal(log.last, want) {
		t.Errorf("the results have the positions %v, want %v", log.last, want)
	}
}

// argumentLog notes the last argument of each launch.
type argumentLog struct {
	launchRecorder
	last []uint64
}

func (l *argumentLog) Launch(_ driver.Kernel, _, _ int, args []driver.Arg) error {
	l.last = append(l.last, args[len(args)-1].Value)
	return nil
}

// The CPU makes the same proof whichever wait fails, also while the GPU evaluates a quotient with more chunks than the blow-up
// and keeps that of another table.
func TestFailingWaitWithManyChunks(t *testing.T) {
	for _, hides := range []bool{false, true} {
		e, err := Scheme{Field: field.KoalaBear.Name(), Degree: 4, Hash: merkle.Keccak, Challenger: challenger.Keccak256, Hides: hides}.exam()
		must(t, err)
		e.degree, e.widths[0] = 6, 3
		failEachWait(t, open(t), proverOf(t, e))
	}
}
