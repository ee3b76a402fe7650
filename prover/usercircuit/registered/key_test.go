package registered

import (
	"bytes"
	"errors"
	"math"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"rpp-node/prover/air"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system/challenger"
)

// The golden cases have all four hash suites, periodic columns, other round constants and other
// starts of the transcript.
func TestProofsEqualPlonky3s(t *testing.T) {
	shared := 0
	for _, name := range goldenNames(t) {
		t.Run(name, func(t *testing.T) {
			b, want := golden(name)
			task := b.accept(t)
			made, err := task.whole()
			if err != nil || !bytes.Equal(made.File.Proof, want) {
				t.Fatalf("the whole proof differs from Plonky3's (%v)", err)
			}
			if err := Verify(task.sys, task.spec, made.File.Encode()); err != nil {
				t.Error(err)
			}
			if most := mostProofBytes(task.sys, task.spec.LogHeights); int64(len(want)) > most {
				t.Errorf("the proof has %d bytes, but at most %d were predicted", len(want), most)
			}
			if made.Cells != task.job.Cost.Cells {
				t.Errorf("%d cells, but %d were predicted", made.Cells, task.job.Cost.Cells)
			}
			made, helped, err := task.split(new(engine.SplitState))
			if err != nil || !bytes.Equal(made.File.Proof, want) {
				t.Fatalf("the split proof differs from Plonky3's (%v)", err)
			}
			shared += min(len(helped), 1)
		})
	}
	if shared == 0 {
		t.Error("no golden proof was split")
	}
}

func TestSplitGivesTheSameBytes(t *testing.T) {
	cases := map[string]func(*scene){
		"degree 8":                      func(sc *scene) { sc.degree = 8 },
		"more chunks than the blow-up":  func(sc *scene) { sc.tables[0].LogChunks = 2 },
		"hiding":                        (*scene).hide,
		"fewer chunks than the blow-up": func(sc *scene) { sc.fri.LogBlowup = 2 },
	}
	for name, change := range cases {
		t.Run(name, func(t *testing.T) {
			sc := newScene(6)
			change(sc)
			checkSplit(t, sc.blobs().accept(t))
		})
	}
	// The schemes of the golden cases, on a table that is tall enough for every step to be shared.
	for _, name := range goldenNames(t) {
		t.Run(name, func(t *testing.T) {
			b, _ := golden(name)
			from := b.accept(t)
			sc := newSceneOver(from.sys.Ext.Base, 6)
			kind := sc.protocol.Kind
			sc.degree, sc.hash, sc.protocol, sc.statement.Start = from.sys.Ext.D, from.sys.Hash, from.sys.Protocol(), from.job.Statement.Start
			sc.protocol.Kind = kind
			checkSplit(t, sc.blobs().accept(t))
		})
	}
}

func checkSplit(t *testing.T, task *task) {
	t.Helper()
	want, err := task.whole()
	if err != nil {
		t.Fatal(err)
	}
	got, helped, err := task.split(new(engine.SplitState))
	if err != nil || !bytes.Equal(got.File.Encode(), want.File.Encode()) {
		t.Fatalf("the split proof differs from the whole one (%v)", err)
	}
	if len(helped) == 0 {
		t.Error("the helper did no step")
	}
}

func TestTenantFaults(t *testing.T) {
	const secret = 123456789
	f := field.KoalaBear
	for name, c := range map[string]struct {
		change func(*scene)
		want   string
	}{
		"constraint": {func(sc *scene) { sc.traces[0].Row(9)[0] = f.FromUint(secret) }, `table "products": constraint 0 does not vanish on row 9`},
		"bus":        {func(sc *scene) { sc.traces[0].Row(0)[1] = f.FromUint(secret) }, `bus "mirror" is not balanced: the message of table "products", row 31`},
		"unreduced":  {func(sc *scene) { sc.traces[0].Row(5)[1] = field.Elem(f.Modulus()) }, `table "products": invalid file: a word of the trace is not below the modulus, in row 5`},
		"chunks":     {func(sc *scene) { sc.tables[0].LogChunks = 0 }, `table "products" has 1 quotient chunks`},
		// The rows see a selector as 0 or 1, but the constraint of the lookup does not.
		"selector in a lookup": {func(sc *scene) {
			table := &sc.tables[0]
			table.Nodes = append(table.Nodes, air.Node{Op: air.OpTrans})
			for _, count := range []air.NodeID{6, 7} {
				table.Lookups = append(table.Lookups, air.Lookup{Kind: air.Global, Bus: "selected", Tuples: []air.Tuple{{Count: count, Fields: []air.NodeID{8}}}})
			}
		}, "two attempts gave no valid proof"},
	} {
		t.Run(name, func(t *testing.T) {
			sc := newScene(5)
			c.change(sc)
			task := sc.blobs().accept(t)
			_, err := task.whole()
			wantTenantFault(t, err, c.want)
			if err != nil && strings.Contains(err.Error(), "123456789") {
				t.Errorf("the error reveals a cell: %v", err)
			}
			_, _, err = task.split(new(engine.SplitState))
			wantTenantFault(t, err, c.want)
		})
	}
}

func TestLoadRefusesFalseValues(t *testing.T) {
	b := newScene(4).blobs()
	other := bytes.Clone(b.values)
	other[0] ^= 1
	for want, values := range map[string][]byte{
		"do not match the preprocessed commitment": other,
		"but the tables need 64":                   nil,
		"not below the modulus":                    bytes.Repeat([]byte{0xff}, len(b.values)),
	} {
		_, err := blobs{body: b.body, values: values}.load()
		wantTenantFault(t, err, want)
	}
}

// No real transcript without a solution is known, so the test panics where the search would.
func TestUnsolvableProofOfWork(t *testing.T) {
	task, o := newScene(4).blobs().accept(t), options()
	o.Begin = func(s stark.Stage) {
		if s == stark.StageGrind {
			panic(challenger.ErrUnsolvable)
		}
	}
	_, err := task.key.Make(task.spec, Witness{Bytes: task.witness}, o)
	wantTenantFault(t, err, "no field element solves the proof of work")
}

func TestFalseHelperIsNotTheTenantsFault(t *testing.T) {
	task := newScene(6).blobs().accept(t)
	_, _, err := task.split(&engine.SplitState{OnTraces: func(traces []matrix.Matrix) { traces[0].Row(3)[0] = 1 }})
	if _, tenant := errors.AsType[*engine.InvalidWitness](err); tenant || !errors.Is(err, engine.ErrFault) {
		t.Errorf("%v, want a fault of a machine", err)
	}
}

func TestMakeRefusesAnotherJob(t *testing.T) {
	task := newScene(4).blobs().accept(t)
	if _, err := task.key.Make(task.spec, Witness{Bytes: task.witness[1:]}, options()); !errors.Is(err, engine.ErrDigest) {
		t.Errorf("another witness: %v", err)
	}
	other := newScene(3).blobs().accept(t)
	if _, err := task.key.Make(other.spec, Witness{Bytes: other.witness}, options()); !errors.Is(err, engine.ErrKey) {
		t.Errorf("another circuit: %v", err)
	}
	task.spec.Statement[0]++
	_, err := task.whole()
	wantTenantFault(t, err, "differs from the one in the spec")
}

func TestMemoryLimit(t *testing.T) {
	defer debug.SetMemoryLimit(math.MaxInt64)
	sc := newScene(10)
	sc.fri.LogBlowup, sc.tables[0].Width = 5, 384
	wide := matrix.Matrix{Width: 384, Values: make([]field.Elem, 384<<10)}
	for r := range wide.Height() {
		copy(wide.Row(r), sc.traces[0].Row(r))
	}
	sc.traces[0] = wide
	task, o := sc.blobs().accept(t), options()
	want := must(task.whole())
	normal := task.key.PeakBytes(task.witness, 1)
	if normal > task.job.Cost.PeakBytes {
		t.Errorf("one thread needs %d bytes, but %d were predicted", normal, task.job.Cost.PeakBytes)
	}
	o.MemoryLimit = 1 << 20
	_, err := task.key.Make(task.spec, Witness{Bytes: task.witness}, o)
	short, ok := errors.AsType[*engine.MemoryError](err)
	if !ok || short.Need > normal-2<<20 {
		t.Fatalf("%v, want the need of frugal mode, which is well below %d bytes", err, normal)
	}
	if least := task.job.FrugalBytes; least < short.Need || least >= task.job.Cost.PeakBytes {
		t.Errorf("frugal mode needs %d bytes, but %d were predicted", short.Need, least)
	}
	o.MemoryLimit = short.Need + 1<<20
	if got, err := task.key.Make(task.spec, Witness{Bytes: task.witness}, o); err != nil || !bytes.Equal(got.File.Proof, want.File.Proof) {
		t.Errorf("the frugal proof differs (%v)", err)
	}
}

// A leader extends the time limit only when the share of the work grows, so a slow download must make it grow.
func TestStreamedValuesCountAsProgress(t *testing.T) {
	b := newScene(8).blobs()
	stream := bytes.NewReader(b.values)
	var shares []float64
	var atHalf float64
	progress := func(done, _ float64) {
		shares = append(shares, done)
		if stream.Len() == len(b.values)/2 {
			atHalf = done
		}
	}
	values := engine.KeyValues{Stream: iotest.OneByteReader(stream)}
	must(Load(b.body, values, engine.KeyCompact, device.NewCPU(1), func(int64) error { return nil }, progress)).Release()
	if last := shares[len(shares)-1]; atHalf != 0.25 || !slices.IsSorted(shares) || last <= 0.5 || last > 1 {
		t.Errorf("%v at half of the values, and %v at the end; rising: %v", atHalf, last, slices.IsSorted(shares))
	}
}
