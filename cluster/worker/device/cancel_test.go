package device

import (
	"bytes"
	"sync/atomic"
	"testing"
	"time"

	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/mask"
	"rpp-node/prover/memory"
	"rpp-node/prover/merkle"
	"rpp-node/prover/registered"
	"rpp-node/prover/shapetest"
)

// hidingTask returns a hiding job with lookups, whose buffers are too large for the Go heap.
func hidingTask(t *testing.T) (*LoadCircuit, Task) {
	d := shapetest.Design{
		Ext: field.KoalaBear4, Hash: merkle.Poseidon2, LogBlowup: 2, LogArity: 2, Hides: true,
		Tables: []shapetest.Table{{LogRows: 11, Free: 12, Derived: 4, Terms: 1, Degree: 2, Lookups: 1}},
	}
	s := d.System(t)
	_, statement, traces := d.Files(t)
	pieces, err := registered.WitnessPieces(s, statement, traces, &[mask.SeedBytes]byte{1})
	if err != nil {
		t.Fatal(err)
	}
	sp, _, err := registered.PrepareAttached(s, "acme", statement, registered.Digest(pieces))
	if err != nil {
		t.Fatal(err)
	}
	load := &LoadCircuit{Fingerprint: definition.Fingerprint(s), Body: definition.EncodeBody(s)}
	return load, Task{ID: 1, Spec: sp.Encode(), Witness: bytes.Join(pieces, nil)}
}

// The device reads the clock when a stage begins, so the test's clock can cancel a proof at each stage in turn.
func TestCancelledProofLeavesNoBuffers(t *testing.T) {
	load, whole := hidingTask(t)
	open := whole
	open.Role, open.Cut = Conducts|Open, Cut{LogShards: 2, Shares: []uint8{4}}
	var p *peer
	var readings atomic.Int32 // until the cancellation
	p = serve(t, Options{Now: func() time.Time {
		if readings.Add(-1) == 0 {
			_ = Write(p.in, &Cancel{}) // The answers show a failure.
			_ = Write(p.in, &Drop{})   // The device reads this frame only after it has noted the first.
		}
		return time.Now()
	}})
	p.hold(t, load)
	memory.Trim()
	idle, _ := memory.Mapped()
	want := p.ask(t, &whole).(*Proved).File
	if mapped, _ := memory.Mapped(); mapped == idle {
		t.Fatal("the proof is too small to show a leak")
	}
	cancelAt := func(task *Task, reading int32) (stopped bool) {
		readings.Store(reading)
		_, stopped = p.ask(t, task).(*Failed)
		if m, ok := p.read(t).(*Cancelled); !ok {
			t.Fatalf("reading %d: the answer to the cancellation is %+v", reading, m)
		}
		if mapped, _ := memory.Mapped(); mapped != idle {
			t.Errorf("reading %d: %d bytes are still mapped", reading, mapped-idle)
		}
		return stopped
	}
	stops := int32(0)
	for cancelAt(&whole, stops+1) {
		stops++
	}
	if stops < 8 {
		t.Errorf("the proof has stopped at only %d stages", stops)
	}
	for _, reading := range []int32{2, 10, 50} {
		if !cancelAt(&open, reading) {
			t.Errorf("a coordinator has not stopped at reading %d", reading)
		}
	}
	family := small(t)
	p.hold(t, family.load(3))
	memory.Trim()
	idle, _ = memory.Mapped()
	if !cancelAt(family.task(2), 4) {
		t.Error("the proof of a family has not stopped")
	}
	if proved, ok := p.ask(t, &whole).(*Proved); !ok || !bytes.Equal(proved.File, want) {
		t.Error("the proof after the cancellations has other bytes")
	}
}
