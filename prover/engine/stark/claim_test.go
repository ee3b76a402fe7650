package stark_test

import (
	"errors"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
)

// TestContradiction breaks a circuit in each way that the prover can tell, and asks that it
// stop before the low-degree test, however the proof is cut. The circuit has two flags,
// whose branches send two messages on one bus; a second table takes them.
func TestContradiction(t *testing.T) {
	f := field.KoalaBear
	b := air.NewBuilder(f, "sender", 4, 0)
	b.AssertBool(b.Main(0))
	b.AssertBool(b.Main(1))
	sender := b.Table()
	b = air.NewBuilder(f, "receiver", 2, 0)
	b.Provide("bus", b.Main(0), b.Main(1))
	receiver := b.Table()
	// Nodes of the sender that the branches read: flags, messages, counts 1 and 2.
	node := func(n air.Node) air.NodeID {
		sender.Nodes = append(sender.Nodes, n)
		return air.NodeID(len(sender.Nodes) - 1)
	}
	sender.Lookups = []air.Lookup{{Kind: air.Exclusive, Bus: "bus"}}
	for i := range 2 {
		sender.Lookups[0].Tuples = append(sender.Lookups[0].Tuples, air.Tuple{
			Flag: node(air.Node{Op: air.OpMain, B: int32(i)}), Fields: []air.NodeID{node(air.Node{Op: air.OpMain, B: int32(2 + i)})},
			Count: node(air.Node{Op: air.OpConst, Value: f.FromUint(uint64(i + 1))}), Weight: 2,
		})
	}
	s, err := system.New(&air.Circuit{Name: "branches", Field: f, Tables: []air.Table{sender, receiver}}, field.KoalaBear4,
		merkle.Poseidon2, fri.Params{LogBlowup: 2, MaxLogArity: 2, NumQueries: 2, QueryPoWBits: 1}, nil)
	if err != nil {
		t.Fatal(err)
	}
	k := stark.NewKey(s, device.NewCPU(1))
	one, minus := f.One(), f.Neg(f.One())
	for _, c := range []struct {
		name   string
		row    [4]field.Elem // of the sender: flags, then messages
		answer [2]field.Elem // of the receiver: count, then message
		want   error
		last   stark.Stage
	}{
		{"a true witness", [4]field.Elem{0, one, 5, 6}, [2]field.Elem{f.FromUint(2), 6}, nil, stark.StageDone},
		{"a broken constraint", [4]field.Elem{0, f.FromUint(2), 5, 6}, [2]field.Elem{f.FromUint(4), 6}, system.ErrConstraints, stark.StageOpen},
		{"a wrong count", [4]field.Elem{0, one, 5, 6}, [2]field.Elem{one, 6}, system.ErrBalance, stark.StageOpen},
		{"another message", [4]field.Elem{0, one, 5, 6}, [2]field.Elem{f.FromUint(2), 5}, system.ErrBalance, stark.StageOpen},
		// The denominator is 1 + (α - 1) - (α - 0) for any challenge α.
		{"flags that cancel out", [4]field.Elem{one, minus, one, 0}, [2]field.Elem{}, shard.ErrDenominator, stark.StageLookup},
	} {
		w := &stark.Witness{Traces: []matrix.Matrix{matrix.New(8, 4), matrix.New(4, 2)}, Publics: [][]field.Elem{nil, nil}}
		copy(w.Traces[0].Row(3), c.row[:])
		copy(w.Traces[1].Row(1), c.answer[:])
		if err := s.Circuit.Check(w.Traces, w.Publics); errors.Is(err, air.ErrWitness) != (c.want != nil) {
			t.Errorf("%s: the check says %v", c.name, err)
		}
		for _, plan := range []shard.Plan{shard.DefaultPlan(), {LogShards: 1}} {
			var stages []stark.Stage
			_, err := stark.Prove(k, w, stark.Options{
				Device: device.NewCPU(1), Plan: plan, Participants: 1 + plan.LogShards,
				Begin: func(s stark.Stage) { stages = append(stages, s) },
			})
			if !errors.Is(err, c.want) || errors.Is(err, stark.ErrContradiction) != (c.want != nil) {
				t.Errorf("%s: %v, want %v", c.name, err, c.want)
			}
			if last := stages[len(stages)-1]; last != c.last {
				t.Errorf("%s: ended in stage %s, want %s", c.name, last, c.last)
			}
		}
	}
}
