package registered

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"net"
	"sync"
	"testing"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/handover"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/usercircuit/shapetest"
)

// corruptingMemory overwrites the bytes that are freed.
type corruptingMemory []byte

func (corruptingMemory) Claim() error    { return nil }
func (corruptingMemory) Settle()         {}
func (corruptingMemory) FreesLate() bool { return false }

func (m corruptingMemory) Free(offset, size int64) {
	copy(m[offset:], bytes.Repeat([]byte{0xff}, int(size)))
}

// handOver returns a copy of the task's witness for a prover to take over.
func (t *task) handOver(tb testing.TB) *handover.Witness {
	memory := corruptingMemory(bytes.Clone(t.witness))
	w := handover.New(memory, memory)
	tb.Cleanup(w.Release)
	return w
}

// readPanels returns the witness as a participant that joins would get it, or nil if it cannot be recovered now.
func readPanels(w *handover.Witness) []byte {
	witness, buffer := make([]byte, len(w.Bytes())), make([]byte, 5000)
	for position := 0; position < len(witness); {
		p, ok := w.Read(int64(position), buffer)
		if !ok || !p.Fits(len(p.Data), int64(len(witness))) {
			return nil
		}
		p.Scatter(witness, p.Data)
		position += len(p.Data)
	}
	return witness
}

// designTask returns a job with a table that is divided into shards and a table that is not.
func designTask(t *testing.T, hides bool, lookups int, change func([]matrix.Matrix)) *task {
	d := shapetest.Design{
		Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 2, LogArity: 2, Queries: 4, Hides: hides, Blinded: hides && lookups > 0,
		Tables: []shapetest.Table{
			{LogRows: 7, Free: 9, Derived: 12, Terms: 1, Degree: 3, Lookups: lookups},
			{LogRows: 5, Free: 2, Derived: 1, Terms: 1, Degree: 2},
		},
	}
	s, traces := d.System(t), d.Traces(rand.New(rand.NewPCG(1, 2)))
	if change != nil {
		change(traces)
	}
	var file bytes.Buffer
	if err := definition.WriteTraces(&file, traces); err != nil {
		t.Fatal(err)
	}
	witness := append(EncodeWitness(definition.EncodeStatement(d.Statement()), file.Bytes()), shapetest.Seed(7)[:seedBytes(s)]...)
	return blobs{body: definition.EncodeBody(s), witness: witness}.accept(t)
}

func eachKind(t *testing.T, test func(t *testing.T, hides bool, lookups int)) {
	for name, kind := range map[string]struct {
		hides   bool
		lookups int
	}{"plain": {false, 0}, "lookups": {false, 2}, "hiding": {true, 0}, "hiding with lookups": {true, 2}} {
		t.Run(name, func(t *testing.T) { test(t, kind.hides, kind.lookups) })
	}
}

// makeFrom proves from a witness that the proof may take over.
func (t *task) makeFrom(witness *handover.Witness, o engine.Options) (*engine.Made, error) {
	return t.key.Make(t.spec, Witness{Handover: witness}, o)
}

// coordinatorOptions returns the options of a coordinator without helpers. Of the tables of designTask, only the first is divided.
func coordinatorOptions(t *testing.T, logShards int) engine.Options {
	o := options()
	o.Group = &engine.Group{State: new(engine.StateHolder)}
	o.Plan = shard.Plan{LogShards: logShards, LogCrown: 8, LogGather: 4, Even: true}
	t.Cleanup(o.Group.State.Release)
	return o
}

// A participant that joins must get the witness at every stage, and while the steps run.
func TestWitnessIsRecoveredThroughoutASplit(t *testing.T) {
	eachKind(t, func(t *testing.T, hides bool, lookups int) {
		task := designTask(t, hides, lookups, nil)
		own, helpers := task.handOver(t), task.handOver(t)
		o, helping := coordinatorOptions(t, 3), coordinatorOptions(t, 3)
		here, there := net.Pipe()
		var others sync.WaitGroup
		ended := make(chan struct{})
		others.Go(func() {
			defer close(ended)
			if err := task.key.Help(there, task.spec, Witness{Handover: helpers}, helping); err != nil {
				t.Error(err)
			}
		})
		others.Go(func() {
			for running := true; running; {
				select {
				case <-ended:
					running = false
				default:
				}
				if got := readPanels(helpers); (got != nil || !running) && !bytes.Equal(got, task.witness) {
					t.Error("the helper's witness differs")
					return
				}
			}
		})
		o.Group.Helpers = []*split.Peer{{Stream: here}}
		o.Begin = func(stage stark.Stage) {
			if bytes.Equal(own.Bytes(), task.witness) || !bytes.Equal(readPanels(own), task.witness) {
				t.Errorf("%s: the witness has not been freed, or is not recovered", stage)
			}
		}
		made, err := task.makeFrom(own, o)
		here.Close()
		others.Wait()
		if err != nil || !bytes.Equal(made.File.Proof, must(task.whole()).File.Proof) {
			t.Errorf("the proof differs from the whole proof (%v)", err)
		}
	})
}

// A helper that takes over may get another plan, or the whole proof.
func TestLaterOrdersRecoverTheTraces(t *testing.T) {
	eachKind(t, func(t *testing.T, hides bool, lookups int) {
		task := designTask(t, hides, lookups, nil)
		want, witness, first := must(task.whole()).File.Proof, task.handOver(t), coordinatorOptions(t, 2)
		other := first
		other.Plan.LogShards = 1
		for i, o := range []engine.Options{first, first, other, options()} {
			if made, err := task.makeFrom(witness, o); err != nil || !bytes.Equal(made.File.Proof, want) {
				t.Fatalf("order %d: the proof differs from the whole proof (%v)", i, err)
			}
		}
	})
}

func TestInvalidWitnessIsDiagnosedAfterTheHandover(t *testing.T) {
	eachKind(t, func(t *testing.T, hides bool, lookups int) {
		task := designTask(t, hides, lookups, func(traces []matrix.Matrix) { traces[0].Row(9)[20] ^= 1 })
		_, err := task.makeFrom(task.handOver(t), coordinatorOptions(t, 2))
		wantTenantFault(t, err, "row 9")
	})
}

// Rows that a fault has changed must not pass for an invalid witness.
func TestChangedRowsAreAFault(t *testing.T) {
	task, o := designTask(t, false, 0, nil), coordinatorOptions(t, 2)
	o.Group.State.Held = &engine.SplitState{OnTraces: func(traces []matrix.Matrix) { traces[0].Row(9)[20] ^= 1 }}
	if _, err := task.makeFrom(task.handOver(t), o); !errors.Is(err, engine.ErrFault) {
		t.Errorf("got %v, want a fault", err)
	}
}

// The table has several panels, and the job fits only in frugal mode.
func TestFrugalProofTakesTheWitnessOver(t *testing.T) {
	d := shapetest.Design{
		Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 2, LogArity: 3, Queries: 4,
		Tables: []shapetest.Table{{LogRows: 13, Free: 70, Derived: 1, Terms: 1, Degree: 2}},
	}
	for _, valid := range []bool{true, false} {
		traces := d.Traces(rand.New(rand.NewPCG(1, 2)))
		if !valid {
			traces[0].Row(9)[70] ^= 1
		}
		var file bytes.Buffer
		if err := definition.WriteTraces(&file, traces); err != nil {
			t.Fatal(err)
		}
		task := blobs{body: definition.EncodeBody(d.System(t)), witness: EncodeWitness(definition.EncodeStatement(d.Statement()), file.Bytes())}.accept(t)
		witness, o := task.handOver(t), options()
		o.Device, o.MemoryLimit = device.NewCPU(1), frugalLimit(task)
		made, err := task.makeFrom(witness, o)
		if bytes.Equal(witness.Bytes(), task.witness) {
			t.Fatalf("the witness has not been freed (%v)", err)
		}
		if !valid {
			wantTenantFault(t, err, "row 9")
		} else if err != nil || !bytes.Equal(made.File.Proof, must(task.whole()).File.Proof) || !bytes.Equal(readPanels(witness), task.witness) {
			t.Errorf("the proof or the recovered witness differs (%v)", err)
		}
	}
}

// frugalLimit is a memory limit that is just too low for the normal mode of one thread.
func frugalLimit(t *task) int64 {
	in := must(readWitness(t.sys, t.witness))
	shape := dimensionsOf(t.sys, &in.outline, 1, engine.KeyOrdinary)
	shape.OtherBytes = overheadOf(t.sys, &in.outline).bytes(1) // the device has no copy in its heap
	return shape.Footprint(engine.Mode{}).Peak - 1<<20
}
