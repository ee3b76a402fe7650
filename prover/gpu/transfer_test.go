package gpu

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
)

// watched is a driver with little memory, that counts the waits and the copies, and can fail in a wait.
type watched struct {
	driver.Driver
	free, claimed   int64 // bytes that Alloc can give, and how many more Available claims
	sizes           map[driver.Buffer]int64
	pins            int // blocks that Pin can give
	waits, failsAt  int
	copies, flushes int
}

func watch(d *Device) *watched {
	w := &watched{Driver: d.driver, free: 1 << 40, sizes: map[driver.Buffer]int64{}, pins: maxBlocks}
	d.driver = w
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
	return w.Driver.Free(b)
}

func (w *watched) Pin(words int) ([]uint32, error) {
	if w.pins--; w.pins < 0 {
		return nil, errors.New("out of pinned memory")
	}
	return w.Driver.Pin(words)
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
	w, job := watch(d), d.begin(shard.NewJob(k.Sys, k.Prep, k.Programs, e.logs, witness.Publics, e.plan), witness.Traces)
	defer job.Release()
	if job.Start(&shard.Step{Kind: shard.Commit}, []int{0}, cpu); w.flushes != 1 || w.waits != 0 || d.err != nil {
		t.Errorf("%d flushes and %d waits: %v", w.flushes, w.waits, d.err)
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
	watch(d).pins, d.host = 1, cpu
	words := make([]uint32, 2*blockWords+77)
	for i := range words {
		words[i] = rand.Uint32()
	}
	b := d.upload(words)
	got := d.download(b, 5, len(words)-5)
	d.free(b)
	d.wait()
	if d.err != nil || !slices.Equal(field.Words(got), words[5:]) {
		t.Errorf("other words came back: %v", d.err)
	}
}

func TestWipe(t *testing.T) {
	d, prove := open(t), examProver(t, 0)
	prove(d)
	held, used := d.idleBytes, d.dirty
	d.Wipe()
	nonzero := func(w uint32) bool { return w != 0 }
	if used == 0 || slices.ContainsFunc(d.blocks[0][:used], nonzero) || d.idleBytes != held {
		t.Errorf("the %d pinned words are not wiped, or buffers were freed", used)
	}
	d.Usage()
	if d.Wipe(); d.Usage() != (Usage{}) {
		t.Error("a device that is wiped is wiped again")
	}
	for words, idle := range d.idle {
		for _, b := range idle {
			left := d.download(b, 0, words)
			if d.wait(); d.err != nil || slices.ContainsFunc(field.Words(left), nonzero) {
				t.Errorf("a buffer of %d words is not wiped: %v", words, d.err)
			}
		}
	}
	if d.Trim(); d.idleBytes != 0 || len(d.blocks) != 0 {
		t.Errorf("%d bytes and %d pinned blocks are left", d.idleBytes, len(d.blocks))
	}
}

// Idle buffers are freed for a proof, whether or not the driver has said how little is free.
func TestIdleBuffersAreFreedForNewBuffers(t *testing.T) {
	prove := examProver(t, 0)
	for _, claimed := range []int64{0, 1 << 30} {
		d := open(t)
		w := watch(d)
		d.free(d.alloc(1 << 20))
		w.free, w.claimed = 0, claimed
		if prove(d); d.usage.Fallbacks > 0 || d.usage.Tasks == 0 {
			t.Errorf("%d bytes claimed: %+v", claimed, d.usage)
		}
		d.Trim()
		w.free = 0
		if prove(d); d.usage.Fallbacks != 1 || !strings.Contains(d.usage.Failure, "MiB") && !strings.Contains(d.usage.Failure, "out of memory") {
			t.Errorf("%d bytes claimed and none free: %+v", claimed, d.usage)
		}
	}
}

// A job may take more than the device's share of the GPU, but the device does not keep it.
func TestShare(t *testing.T) {
	d, prove := open(t), examProver(t, 0)
	if prove(d); d.idleBytes == 0 {
		t.Error("a device that has the GPU to itself keeps nothing")
	}
	d.Share(int(UsableBytes(d.Info)/d.idleBytes)*2, nil)
	if prove(d); d.usage.Fallbacks > 0 || d.idleBytes > 0 {
		t.Errorf("%d bytes are kept: %+v", d.idleBytes, d.usage)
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
	table := sampleMatrix(field.KoalaBear4, 1000, 3)
	v := byRows(d.upload(field.Words(table.Values)), table.Height(), table.Width)
	defer d.free(v.buffer)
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
		must(t, d.err)
		for k, rows := range lists {
			for i, row := range rows {
				if !slices.Equal(picked[k].Row(i), table.Row(int(row))) {
					t.Fatalf("list %d of %v: row %d is wrong", k, counts, i)
				}
			}
		}
	}
	pickAll(5, boxWords/4, boxWords/4, boxWords+1, 1, 3*boxWords, 2)
	d.launch(moving, "pick", 1, 1, make(result, 1), v, 1, constantsOf(make([]uint32, 4*boxWords)))
	d.free(d.alloc(1))
	if live := d.liveBytes / 4; live > 2*boxWords {
		t.Errorf("%d words are in use, so large constants stay beside later buffers", live)
	}
	d.wait()
	w.copies = 0
	if pickAll(1, 2, 3, 0, 500, 7); w.copies != 2 {
		t.Errorf("%d copies, want one upload and one download", w.copies)
	}
}
