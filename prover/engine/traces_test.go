package engine

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/zeebo/blake3"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/handover"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/platform/misuse"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/usercircuit/shapetest"
)

// traceCase is a valid job whose first trace is large enough to lie outside the Go heap, where its buffer is counted.
type traceCase struct {
	design shapetest.Design
	key    *stark.Key
	traces []matrix.Matrix
	file   []byte
}

// copies returns the traces in new buffers.
func (c *traceCase) copies() (traces []matrix.Matrix) {
	for _, t := range c.traces {
		copied := matrix.Get(t.Height(), t.Width)
		copy(copied.Values, t.Values)
		traces = append(traces, copied)
	}
	return traces
}

func (c *traceCase) fileOf(data []byte) FileTraces {
	source := definition.TraceFile{Data: bytes.NewReader(data), Size: int64(len(data))}
	return FileTraces{Source: source, Sys: c.key.Sys, LogHeights: LogHeights(c.traces), Each: device.NewCPU(1).For, Bytes: data}
}

// traceKind is a kind of Traces. Its function also returns what frees the memory that the owner has been lent, or nil.
type traceKind struct {
	once bool // the first attempt on a CPU uses the traces up
	make func(*traceCase) (Traces, func())
}

var traceKinds = map[string]traceKind{
	"generated": {make: func(c *traceCase) (Traces, func()) {
		return GeneratedTraces(func(Mode) (*stark.Witness, error) {
			return NewWitness(c.key.Sys, c.design.Statement(), c.copies(), nil), nil
		}), nil
	}},
	"lent": {make: func(c *traceCase) (Traces, func()) {
		traces := c.copies()
		return LentTraces(traces), func() { PutTraces(traces) }
	}},
	"given": {once: true, make: func(c *traceCase) (Traces, func()) { return NewOwnedTraces(c.copies()), nil }},
	"early": {once: true, make: func(c *traceCase) (Traces, func()) {
		return CommitEarly(c.key.Sys, c.key.Sys.Circuit.HasLookups(), c.copies(), device.NewCPU(1)), nil
	}},
	"file": {make: func(c *traceCase) (Traces, func()) { return c.fileOf(c.file), nil }},
	"shared file": {make: func(c *traceCase) (Traces, func()) {
		data := bytes.Clone(c.file)
		return c.fileOf(data).SharedWith(&Group{State: new(StateHolder)}).(SharedFileTraces), nil
	}},
	"handover": {make: func(c *traceCase) (Traces, func()) {
		data := overwritten(bytes.Clone(c.file))
		w := handover.New(data, data)
		return HandoverTraces{FileTraces: c.fileOf(data), Witness: w, Digest: blake3.Sum256(data)}, w.Release
	}},
	"a new kind": {make: func(c *traceCase) (Traces, func()) { return &mastered{c, LentTraces(c.copies())}, nil }},
}

// overwritten is the memory of a witness, in which the freed bytes are corrupted.
type overwritten []byte

func (overwritten) Claim() error              { return nil }
func (overwritten) Settle()                   {}
func (overwritten) FreesLate() bool           { return false }
func (m overwritten) Free(offset, size int64) { clear(m[offset:][:size]) }

// mastered is a kind that the product does not know. It lends its own copy to a lean attempt, and copies it for any other.
type mastered struct {
	source *traceCase
	LentTraces
}

func (m *mastered) Supply(mode Mode) (AttemptTraces, error) {
	if mode.HoldsPartialLDE() {
		return AttemptTraces{Traces: m.LentTraces}, nil
	}
	return AttemptTraces{Traces: m.source.copies(), Consume: true}, nil
}

func (m *mastered) Release() {
	PutTraces(m.LentTraces)
	m.LentTraces = nil
}

// prove runs a tenant's job in a mode. If failsAt is a stage, the first attempt is corrupted there.
func (c *traceCase) prove(traces Traces, m Mode, failsAt stark.Stage) ([]byte, error) {
	job := Job{Key: &Key{Key: c.key}, Policy: Tenant, Traces: traces, Statement: c.design.Statement(), Plan: &ProvingPlan{Mode: m}}
	checkRows := func() error {
		return traces.Inspect(func(got []matrix.Matrix) error {
			if !slices.EqualFunc(got, c.traces, func(a, b matrix.Matrix) bool { return slices.Equal(a.Values, b.Values) }) {
				return errors.New("the inspected traces differ")
			}
			return nil
		})
	}
	o := Options{Device: device.NewCPU(1), Plan: shard.DefaultPlan()}
	if m.GPU {
		o.Accelerator = new(fakeGPU)
	}
	if m.Split {
		o.Group = &Group{State: new(StateHolder)}
		defer o.Group.State.Release()
		defer traces.Reclaim()
	}
	var stage stark.Stage
	o.Begin = func(next stark.Stage) { stage = next }
	o.Stop = func() error {
		if failsAt == "" || stage != failsAt {
			return nil
		}
		failsAt = ""
		return system.ErrZeta
	}
	e := job.begin(o)
	e.checkRows = checkRows
	return e.prove(proverOptions(o))
}

// check proves with a new owner, first with a corrupted attempt unless failsAt is empty, and then counts the buffers.
func (c *traceCase) check(t *testing.T, kind traceKind, m Mode, failsAt stark.Stage, want []byte) {
	memory.Trim()
	before, _ := memory.Mapped()
	repeats := misuse.RepeatedPuts.Load()
	traces, free := kind.make(c)
	if failsAt != "" {
		wantErr := ErrFault // The second attempt has given a valid proof.
		if m.GPU {
			wantErr = shard.ErrWrong
		} else if kind.once {
			wantErr = ErrTracesConsumed
		}
		if _, err := c.prove(traces, m, failsAt); !errors.Is(err, wantErr) {
			t.Errorf("after a corrupted attempt: %v, want %v", err, wantErr)
		}
	}
	if failsAt == "" || !kind.once {
		if proof, err := c.prove(traces, m, ""); err != nil || !bytes.Equal(proof, want) {
			t.Errorf("the proof differs (%v)", err)
		}
	}
	traces.Release()
	traces.Release()
	if free != nil {
		free()
	}
	memory.Trim()
	if after, _ := memory.Mapped(); after != before || misuse.RepeatedPuts.Load() != repeats {
		t.Errorf("%d bytes have leaked, and %d buffers were freed twice", after-before, misuse.RepeatedPuts.Load()-repeats)
	}
}

func TestEveryKindOfTracesInEveryMode(t *testing.T) {
	testenv.Long(t)
	memory.Keep(1 << 30) // A buffer that is freed twice must still be known then.
	defer memory.Trim()
	defer memory.Keep(0)
	for _, lookups := range []int{0, 1} { // With lookups, a participant needs the traces after their extension.
		c := &traceCase{design: shapetest.Design{
			Ext: field.KoalaBear4, Hash: merkle.BLAKE3, LogBlowup: 1, LogArity: 3, Queries: 4,
			Tables: []shapetest.Table{{LogRows: 12, Free: 63, Derived: 1, Terms: 1, Degree: 2, Lookups: lookups}, {LogRows: 4, Free: 2, Derived: 1, Terms: 1, Degree: 2}},
		}}
		c.key, c.traces = stark.NewKey(c.design.System(t), nil), c.design.Traces(rand.New(rand.NewPCG(1, 2)))
		_, _, c.file = c.design.Files(t)
		want, err := c.prove(LentTraces(c.traces), Mode{}, "")
		if err != nil || memory.InHeap(len(c.traces[0].Values)) {
			t.Fatalf("there is no proof, or the trace lies in the heap (%v)", err)
		}
		for name, kind := range traceKinds {
			for modeName, m := range map[string]Mode{"normal": {}, "frugal": {Frugal: true}, "GPU": {GPU: true}, "split": {Split: true}} {
				t.Run(fmt.Sprintf("%s/%s/%d lookups", name, modeName, lookups), func(t *testing.T) {
					for _, failsAt := range []stark.Stage{stark.StageTrace, stark.StageOpen} {
						c.check(t, kind, m, failsAt, want)
					}
					if kind.once {
						c.check(t, kind, m, "", want)
					}
				})
			}
		}
	}
}

func TestAGPUReadsTracesInMemoryWithoutACopy(t *testing.T) {
	c := &traceCase{design: shapetest.Design{
		Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 1, LogArity: 3, Queries: 4,
		Tables: []shapetest.Table{{LogRows: 4, Free: 2, Derived: 1, Terms: 1, Degree: 2}},
	}}
	c.key, c.traces = stark.NewKey(c.design.System(t), nil), c.design.Traces(rand.New(rand.NewPCG(1, 2)))
	_, _, file := c.design.Files(t)
	data := overwritten(file)
	witness := handover.New(data, data)
	defer witness.Release()
	for _, owner := range []Traces{c.fileOf(data), HandoverTraces{FileTraces: c.fileOf(data), Witness: witness}} {
		supplied, err := owner.Supply(Mode{GPU: true})
		if err != nil {
			t.Fatal(err)
		}
		last := field.Bytes(supplied.Traces[len(supplied.Traces)-1].Values)
		if supplied.Consume || &last[len(last)-1] != &data[len(data)-1] {
			t.Errorf("%T gives the attempt a copy", owner)
		}
	}
}
