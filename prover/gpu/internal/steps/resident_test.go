package steps

import (
	"bytes"
	"errors"
	"runtime"
	"slices"
	"testing"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/hardware"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
)

// residentsOnly is an accelerator that prepares a device's residents for a job, and leaves the proof to the CPU.
type residentsOnly struct{ *Device }

func (d residentsOnly) Take(j *shard.Job, traces []matrix.Matrix) shard.Accelerated {
	r := begin[field.E](d.Device, j, traces)
	defer r.Release()
	r.commitment(system.Preprocessed)
	r.wait()
	r.Drain()
	return shard.Refusal{Err: errors.New("the GPU has only been prepared")}.Take(j, traces)
}

// Two circuits of one shape take turns. Each gets its own preprocessed columns, and uploads them only once, although
// the device is wiped in between.
func TestResidentsServeLaterProofs(t *testing.T) {
	d, e := open(t), standardExam(field.KoalaBear4, merkle.Keccak)
	provers := []func(shard.Accelerator) string{proverOf(t, e), proverOf(t, e)} // the exam draws new values each time
	powers, err := d.Kernel(nttModule.over(e.x.Base), "powers")
	must(t, err)
	tables, w := 0, watch(d)
	d.Driver = faulty{d.Driver, func(k driver.Kernel, args []driver.Arg) error {
		if k == powers && args[len(args)-1].Value != 0 { // only twiddles are in committed order
			tables++
		}
		return nil
	}}
	var uploaded []int64
	for turn := range 4 {
		if prove := provers[turn%2]; prove(d) != prove(nil) {
			t.Errorf("proof %d differs from that of the CPU", turn)
		}
		uploaded = append(uploaded, wantOnGPU(t, d, turn).Uploaded)
		d.Wipe()
	}
	prepBytes := int64(4 * 2 * (1<<e.logs[0] + 1<<e.logs[2]) << e.fri.LogBlowup)
	if tables != 2 || uploaded[0]-uploaded[2] < prepBytes || uploaded[1]-uploaded[3] < prepBytes {
		t.Errorf("%d tables of twiddles were computed, and the proofs uploaded %v bytes; the preprocessed columns have %d", tables, uploaded, prepBytes)
	}
	if d.Trim(); len(d.Residents) > 0 || d.IdleBytes != 0 || len(w.sizes) > 0 {
		t.Errorf("Trim leaves %d residents and %d buffers", len(d.Residents), len(w.sizes))
	}
}

// A plan with another crown has other matrices on the GPU.
func TestResidentsFollowTheCrown(t *testing.T) {
	d, e := open(t), standardExam(field.KoalaBear4, merkle.Keccak)
	prove := proverOf(t, e)
	for _, e.plan.LogCrown = range []int{e.logs[2] + e.fri.LogBlowup, 2} {
		if prove(d) != prove(nil) {
			t.Errorf("with a crown of 2^%d, the proof differs from that of the CPU", e.plan.LogCrown)
		}
		wantOnGPU(t, d, e.plan)
	}
}

// Wipe spares the residents, so they must have nothing of the buffers' earlier contents.
func TestResidentsHoldNoWitness(t *testing.T) {
	const secret = 1<<32 - 1 // no element of a field
	d, o := open(t), newScene(field.KoalaBear4, 5, 3, true).order(t)
	var used []driver.Buffer
	for range 8 {
		v := d.newColumns(hardware.PageWords, 1)
		d.set(v, secret)
		used = append(used, v.buffer)
	}
	d.Free(used...)
	_, err := o.locally(residentsOnly{d})
	must(t, err)
	if d.Wipe(); len(d.Residents) != 2 {
		t.Fatalf("%d residents, want twiddles and preprocessed columns", len(d.Residents))
	}
	for _, kept := range d.Residents {
		for b, words := range kept.Buffers {
			left := d.download(b, 0, words)
			if d.wait(); !slices.Contains(used, b) || slices.Max(left) == 0 || slices.Contains(left, secret) {
				t.Errorf("a resident has a new buffer, is empty, or has earlier words: %v", d.Err)
			}
		}
	}
}

func TestOnlySoundJobsLeaveResidents(t *testing.T) {
	d, e := open(t), standardExam(field.KoalaBear4, merkle.Keccak)
	k, w, err := e.set()
	must(t, err)
	defer k.Release()
	for _, c := range []struct {
		waits   bool
		failure error
		want    int
	}{{false, nil, 0}, {true, nil, 2}, {false, nil, 2}, {true, shard.ErrWrong, 0}, {true, errLaunch, 0}} {
		r := begin[field.E](d, shard.NewJob(k.Sys, k.Prep, k.Programs, e.logs, w.Publics, e.plan), w.Traces)
		if r.commitment(system.Preprocessed); c.waits {
			r.wait()
		}
		must(t, r.Err)
		r.Err = c.failure
		if r.Release(); len(d.Residents) != c.want {
			t.Errorf("%+v: %d residents", c, len(d.Residents))
		}
	}
}

func TestResidentsDoNotOutliveTheirKey(t *testing.T) {
	d, e := open(t), standardExam(field.KoalaBear4, merkle.Keccak)
	k, w, err := e.set()
	must(t, err)
	_, err = stark.Prove(k, w, stark.Options{Device: cpu, Plan: e.plan, Force: true, Accelerator: d})
	must(t, err)
	before := len(d.Residents)
	k.Release()
	runtime.GC()
	runtime.GC() // Pooled objects survive one collection.
	if d.Wipe(); before != 2 || len(d.Residents) != 1 {
		t.Errorf("%d residents with the key, and %d without it; only the twiddles should stay", before, len(d.Residents))
	}
}

// A fault in a resident is met by a later proof, which must then be refused like a proof with a fault of its own.
func TestDamagedResidentsRevealNothing(t *testing.T) {
	d, prove := open(t), lossyProver(t, true, 3)
	want, err := prove(nil)
	must(t, err)
	tablesOf := func(r *hardware.Resident) twiddleTables {
		tables, _ := r.Contents.(twiddleTables)
		return tables
	}
	for name, bufferOf := range map[string]func(*hardware.Resident) driver.Buffer{
		"twiddles":         func(r *hardware.Resident) driver.Buffer { return tablesOf(r).twiddles },
		"inverse twiddles": func(r *hardware.Resident) driver.Buffer { return tablesOf(r).inverses },
		"preprocessed columns": func(r *hardware.Resident) (b driver.Buffer) {
			if c, ok := r.Contents.(*commitment); ok {
				b = c.mats[0].buffer
			}
			return b
		},
	} {
		for _, cells := range []view{{row: 2, down: 1, height: 1, width: 1}, {down: 1, height: hardware.PageWords, width: 1}} {
			d.Trim()
			if got, err := prove(d); !bytes.Equal(got, want) {
				t.Fatalf("after Trim, the proof differs from that of the CPU: %v", err)
			}
			for _, kept := range d.Residents {
				if cells.buffer = bufferOf(kept); cells.buffer != 0 {
					d.wipe(cells)
				}
			}
			if got, err := prove(d); got != nil || !errors.Is(err, shard.ErrWrong) {
				t.Errorf("%d wrong words in the %s give %d bytes: %v", cells.height, name, len(got), err)
			}
		}
	}
}
