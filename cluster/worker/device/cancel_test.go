package device

import (
	"bytes"
	"io"
	"sync/atomic"
	"testing"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/usercircuit/registered"
	"rpp-node/prover/usercircuit/shapetest"
)

// hidingTask returns a hiding job with lookups, whose buffers are too large for the Go heap.
func hidingTask(t *testing.T) (*LoadCircuit, Task) {
	d := shapetest.Design{
		Ext: field.KoalaBear4, Hash: merkle.Poseidon2, LogBlowup: 2, LogArity: 2, Hides: true,
		Tables: []shapetest.Table{{LogRows: 11, Free: 12, Derived: 4, Terms: 1, Degree: 2, Lookups: 1}},
	}
	s := d.System(t)
	_, statement, traces := d.Files(t)
	pieces, err := registered.WitnessPieces(s, statement, traces, shapetest.Seed(1))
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

// cancellingPeer is a device whose clock cancels its task. The device reads the clock when a stage begins, so a test
// can cancel a proof at each stage in turn.
type cancellingPeer struct {
	*peer
	readings atomic.Int32 // until the cancellation
	idle     int64        // the mapped bytes without a task
}

func serveCancelling(t *testing.T, o Options) *cancellingPeer {
	p := new(cancellingPeer)
	o.Now = func() time.Time {
		if p.readings.Add(-1) == 0 {
			_ = Write(p.in, &Cancel{}) // The answers show a failure.
			_ = Write(p.in, &Drop{})   // The device reads this frame only after it has noted the first.
		}
		return time.Now()
	}
	p.peer = serve(t, o)
	return p
}

func (p *cancellingPeer) recordIdleMemory() {
	memory.Trim()
	p.idle, _ = memory.Mapped()
}

// cancelAt cancels a task at a reading of the clock, and checks that the task is not blamed and leaves no buffer.
func (p *cancellingPeer) cancelAt(t *testing.T, task *Task, reading int32) (stopped bool) {
	t.Helper()
	p.readings.Store(reading)
	f, stopped := p.ask(t, task).(*Failed)
	if stopped && f.Code != string(fault.CodeNoLease) {
		t.Errorf("reading %d: the cancelled task has failed with %v", reading, f.Err())
	}
	if m, ok := p.read(t).(*Cancelled); !ok {
		t.Fatalf("reading %d: the answer to the cancellation is %+v", reading, m)
	}
	if mapped, _ := memory.Mapped(); mapped != p.idle {
		t.Errorf("reading %d: %d bytes are still mapped", reading, mapped-p.idle)
	}
	return stopped
}

func TestCancelledProofLeavesNoBuffers(t *testing.T) {
	load, whole := hidingTask(t)
	open := whole
	open.Role, open.Cut = Coordinates|AcceptsHelpers, Cut{LogShards: 2, Shares: []uint8{4}}
	p := serveCancelling(t, Options{})
	p.hold(t, load)
	p.recordIdleMemory()
	want := p.ask(t, &whole).(*Proved).File
	if mapped, _ := memory.Mapped(); mapped == p.idle {
		t.Fatal("the proof is too small to show a leak")
	}
	stops := int32(0)
	for p.cancelAt(t, &whole, stops+1) {
		stops++
	}
	if stops < 8 {
		t.Errorf("the proof has stopped at only %d stages", stops)
	}
	for _, reading := range []int32{2, 10, 50} {
		if !p.cancelAt(t, &open, reading) {
			t.Errorf("a coordinator has not stopped at reading %d", reading)
		}
	}
	family := small(t)
	p.hold(t, family.load(3))
	p.recordIdleMemory()
	if !p.cancelAt(t, family.task(2), 4) {
		t.Error("the proof of a family has not stopped")
	}
	if proved, ok := p.ask(t, &whole).(*Proved); !ok || !bytes.Equal(proved.File, want) {
		t.Error("the proof after the cancellations has other bytes")
	}
}

func TestLateYieldOfACancelledTaskDoesNotBlockTheNextClaim(t *testing.T) {
	s := &server{out: io.Discard}
	s.witnessOwner.yielded = make(chan uint64, 1)
	s.handleUrgent(&Yield{ID: 2})
	s.handleUrgent(&Yield{ID: 1})
	close(s.witnessOwner.yielded) // The claim fails instead of waiting for ever.
	if err := s.claimWitness(2); err != nil {
		t.Errorf("the claim has missed its answer: %v", err)
	}
}
