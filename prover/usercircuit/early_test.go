package usercircuit_test

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/shapetest"
)

// tables returns a circuit whose first table is cut into shards, and whose second table lies in the crown.
func tables(t *testing.T, ext *field.Ext, hash merkle.Kind, lookups int) (f files) {
	d := shapetest.Design{Ext: ext, Hash: hash, LogBlowup: 2, LogArity: 2, Queries: 3, CapHeight: 1, Tables: []shapetest.Table{
		{LogRows: 11, Free: 3, Derived: 2, Terms: 1, Degree: 3, Lookups: lookups, Preprocessed: true},
		{LogRows: 5, Free: 2, Derived: 1, Terms: 1, Degree: 6, Period: 4},
	}}
	var traces bytes.Buffer
	must(0, definition.WriteTraces(&traces, d.Traces(rand.New(rand.NewPCG(1, 2)))))
	f.circuit, f.statement, f.traces = definition.Encode(d.System(t)), definition.EncodeStatement(d.Statement()), traces.Bytes()
	return f
}

// outline returns the files with the widths of their tables, but no constraints. A circuit over Goldilocks stays whole.
func (f files) outline() files {
	s, err := definition.Decode(f.circuit)
	if err != nil {
		return f
	}
	c := &air.Circuit{Field: s.Ext.Base}
	for _, t := range s.Circuit.Tables {
		c.Tables = append(c.Tables, air.NewBuilder(c.Field, "", t.Width, 0).Table())
	}
	heights := must(usercircuit.Statement(f.statement, must(usercircuit.File(f.circuit)))).LogHeights()
	f.circuit = definition.Encode(must(system.NewCustom(lookup.Pack(c, nil), s.Ext, s.Hash, s.FRI, s.Protocol())))
	f.statement = must(must(usercircuit.File(f.circuit)).ZeroStatement(heights)).Encode()
	return f
}

func (f files) commitEarly(hasLookups bool) custom.Early {
	f = f.outline()
	st := must(usercircuit.Statement(f.statement, must(usercircuit.File(f.circuit))))
	return must(st.CommitEarly(custom.TraceFile{Data: bytes.NewReader(f.traces), Size: int64(len(f.traces))}, hasLookups, cpu))
}

func TestEarlyCommitmentGivesTheSameProof(t *testing.T) {
	for name, c := range map[string]struct {
		files
		hasLookups bool
	}{
		"two tables":       {tables(t, field.KoalaBear4, merkle.Poseidon2, 0), false},
		"lookups":          {tables(t, field.BabyBear8, merkle.Keccak, 2), true},
		"Goldilocks":       {squares(t, 11, 3), false},
		"within the crown": {squares(t, 4, 3), false},
	} {
		want := must(c.prove(false))
		for _, frugal := range []bool{false, true} {
			early, circuit := c.commitEarly(c.hasLookups), must(usercircuit.File(c.circuit))
			key := must(circuit.NewKey(engine.KeyOrdinary, cpu))
			traces, fits := must(usercircuit.Statement(c.statement, circuit)).TracesOf(early)
			if !fits {
				t.Fatalf("%s: the commitment does not fit", name)
			}
			proof, err := key.Prove(engine.ProvingPlan{Mode: engine.Mode{Frugal: frugal}}, traces, nil, engine.Options{Device: cpu, Plan: shard.DefaultPlan()})
			if err != nil || !bytes.Equal(proof, want) {
				t.Errorf("%s, frugal: %t: the proof differs (%v)", name, frugal, err)
			}
			early.Release()
			key.Release()
		}
	}
}

func TestEarlyCommitmentFitsNoOtherCircuit(t *testing.T) {
	plain := tables(t, field.KoalaBear4, merkle.Keccak, 0)
	for name, c := range map[string]struct{ outline, circuit files }{
		"hash":      {plain, tables(t, field.KoalaBear4, merkle.Poseidon2, 0)},
		"extension": {plain, tables(t, field.KoalaBear8, merkle.Keccak, 0)},
		"lookups":   {plain, tables(t, field.KoalaBear4, merkle.Keccak, 1)},
		"field":     {plain, squares(t, 4, 3)},
		"height":    {squares(t, 5, 3), squares(t, 4, 3)},
		"width":     {squares(t, 4, 2), squares(t, 4, 3)},
	} {
		early := c.outline.commitEarly(false)
		if _, fits := must(usercircuit.Statement(c.circuit.statement, must(usercircuit.File(c.circuit.circuit)))).TracesOf(early); fits {
			t.Errorf("a circuit with another %s fits", name)
		}
		early.Release()
	}
}
