package definition_test

import (
	"bytes"
	"slices"
	"testing"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/weakness"
)

func TestCompactKeysMakeTheSameProofs(t *testing.T) {
	testenv.Long(t)
	for seed, checked := uint64(0), 0; checked < 30; seed++ {
		f := drawAmong(t, seed, 8, checked%2 == 1, field.KoalaBear4, field.KoalaBear5, field.BabyBear4)
		if checkCompactKey(t, f, seed) {
			checked++
		}
	}
}

// nodesOf returns the level of a key's tree that another key can import, or nil if the key's Merkle cap lies below that level.
func nodesOf(key *stark.Key) []merkle.Digest {
	nodes := make([]merkle.Digest, engine.KeyPlan{Sys: key.Sys}.ImportedNodes())
	if len(nodes) < len(key.Sys.PrepCap) {
		return nil
	}
	for i := range nodes {
		nodes[i] = key.Prep.Tree.At(len(nodes), i)
	}
	return nodes
}

// checkCompactKey compares a compact key with the ordinary key, and reports whether the compact key omits any rows.
func checkCompactKey(t *testing.T, f files, seed uint64) bool {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
	ordinary, st := f.open(t)
	s, err := definition.Decode(f.circuit)
	check(err)
	plan := engine.KeyPlan{Sys: s}
	for _, log := range st.LogHeights {
		plan.Compact = append(plan.Compact, log >= 2)
	}
	if plan.Memory(1).Querying == 0 || slices.Min(st.LogHeights)+s.LogCosets() <= s.Protocol().FoldCapHeight {
		return false
	}
	dev := device.NewCPU(1 + int(seed%3))
	var exchange engine.KeyExchange
	if seed%4 < 2 {
		exchange.Nodes = nodesOf(ordinary.Key)
	}
	key := engine.NewCompactKey(plan, dev, exchange)
	defer key.Release()
	if s.PrepCap = ordinary.Sys.PrepCap; !slices.Equal(key.Prep.Tree.Top(), s.PrepCap) {
		t.Fatalf("seed %d: the commitment differs", seed)
	}
	if !bytes.Equal(definition.EncodeValues(key.WithValues(dev)), definition.EncodeValues(ordinary.Sys)) {
		t.Errorf("seed %d: the restored values differ", seed)
	}
	want, err := f.prove(t, whole())
	check(err)
	for _, frugal := range []bool{false, true} {
		traces, err := readTraces(f.traces, s, st)
		check(err)
		key.Sys.Accepted = weakness.Of(weakness.ShortSalt, weakness.RevealedBus)
		got, err := engine.ProveUnchecked(key.Key, engine.NewWitness(key.Sys, st, traces, &[32]byte{1}), stark.Options{Consume: true, Device: dev, Frugal: frugal})
		if check(err); !bytes.Equal(got, want) {
			t.Errorf("seed %d: the proof differs (frugal mode: %t)", seed, frugal)
		}
	}
	return true
}
