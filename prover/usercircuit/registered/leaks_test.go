package registered

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/zeebo/blake3"

	"rpp-node/prover/air"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system/weakness"
)

// No leader sees the seed of an attached job.
func TestWorkerAndLeaderRefuseAWeakSeed(t *testing.T) {
	task := designTask(t, true, 0, nil)
	copy(task.witness[len(task.witness)-mask.SeedBytes:], bytes.Repeat([]byte{1, 2, 3, 4}, 8))
	task.spec.Witness = blake3.Sum256(task.witness)
	_, _, leader := Prepare(task.sys, "acme", task.witness)
	_, whole := task.whole()
	helper := task.key.Help(nil, task.spec, Witness{Bytes: task.witness}, coordinatorOptions(t, 1))
	for _, err := range []error{leader, whole, helper} {
		wantTenantFault(t, err, "fewer than 8 different bytes")
	}
}

func TestWorkerRefusesTracesThatSendNoBlinding(t *testing.T) {
	task := designTask(t, true, 2, func(traces []matrix.Matrix) {
		for _, trace := range traces {
			for r := range trace.Height() {
				trace.Row(r)[trace.Width-1] = 0
			}
		}
	})
	_, whole := task.whole()
	_, split := task.makeFrom(task.handOver(t), coordinatorOptions(t, 2))
	for _, err := range []error{whole, split} {
		wantTenantFault(t, err, "revealed-bus: the traces do not blind bus")
	}
}

func TestUnbalancedBlindingBusNamesItsRow(t *testing.T) {
	task := designTask(t, true, 2, func(traces []matrix.Matrix) {
		for _, r := range []int{1, traces[1].Height() - 2} {
			traces[1].Row(r)[traces[1].Width-2] = field.Elem(r)
		}
	})
	_, err := task.whole()
	if unbalanced, ok := errors.AsType[*engine.BusError](err); !ok || unbalanced.Bus != "blinding" {
		t.Error(err)
	}
}

// blindedScene has two tables that exchange a message of five free columns. If tagAt is not negative, the message has a
// constant at that position too.
func blindedScene(tagAt int) *scene {
	sc := newScene(7)
	sc.hide()
	sc.tables, sc.traces = nil, nil
	for _, count := range []field.Elem{sc.field.One(), sc.field.Neg(sc.field.One())} {
		table := air.Table{Name: "blinded", Width: 5, Packed: true, LogChunks: 2, MaxDegree: air.NoDegreeHint}
		for k := range int32(table.Width) {
			table.Nodes = append(table.Nodes, air.Node{Op: air.OpMain, B: k})
		}
		table.Nodes = append(table.Nodes, air.Node{Op: air.OpConst, Value: count})
		fields := []air.NodeID{0, 1, 2, 3, 4}
		if tagAt >= 0 {
			table.Nodes = append(table.Nodes, air.Node{Op: air.OpConst, Value: sc.field.FromUint(7)})
			fields = slices.Insert(fields, tagAt, 6)
		}
		table.Lookups = []air.Lookup{{Kind: air.Global, Bus: "blinding", Tuples: []air.Tuple{{Fields: fields, Count: 5, Weight: 1}}}}
		sc.tables, sc.traces = append(sc.tables, table), append(sc.traces, matrix.New(128, table.Width))
	}
	sc.statement.LogHeights, sc.statement.Publics, sc.statement.Periodic = []int{7, 7}, make([][]field.Elem, 2), nil
	sc.degree, sc.protocol.Hiding.RandomCodewords = 5, 8
	return sc
}

// Five columns have 128 bits, so a leader of 0.9.0 admits them. But they may be fewer than the coordinates of a terminal,
// or a tag may separate them.
func TestWorkerAndLeaderRefuseShortBlinding(t *testing.T) {
	admitted := blindedScene(-1).blobs().accept(t)
	if _, err := admitted.whole(); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ degree, tagAt int }{{8, -1}, {5, 2}, {4, 2}} {
		sc := blindedScene(c.tagAt)
		sc.degree = c.degree
		short := sc.blobs()
		key := must(short.load())
		defer key.Release()
		admitted.spec.Fingerprint, admitted.spec.Witness = key.Fingerprint(), blake3.Sum256(short.witness)
		_, _, leader := Prepare(must(Open(short.body)), "acme", short.witness)
		_, worker := key.Make(admitted.spec, Witness{Bytes: short.witness}, options())
		for _, err := range []error{leader, worker} {
			if refusal, ok := errors.AsType[*weakness.Error](err); !ok || refusal.Name != weakness.RevealedBus || refusal.Final == "" {
				t.Errorf("%+v: got %v, want a final refusal", c, err)
			}
		}
	}
}
