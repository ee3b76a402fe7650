package registered

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/poseidon2"
	"rpp-node/prover/system"
)

// body encodes a scene with a made-up commitment, which Open does not check.
func (sc *scene) body() []byte {
	s := sc.system()
	s.PrepCap = make([]merkle.Digest, 1)
	return definition.EncodeBody(s)
}

func withRounds(full, partial int) func(*scene) {
	return func(sc *scene) {
		var p [5]*poseidon2.Perm
		for i, width := range system.PermutationWidths(sc.hash, sc.protocol.Challenger) {
			half := make([]field.Elem, width*full/2)
			p[i] = must(poseidon2.FromConstants(sc.field, width, poseidon2.Constants{Initial: half, Internal: make([]field.Elem, partial), Terminal: half}))
		}
		sc.protocol.Permutations = &system.Permutations{Leaf: p[0], Node: p[1], FoldLeaf: p[2], FoldNode: p[3], Challenger: p[4]}
	}
}

func TestOpenLimits(t *testing.T) {
	for _, c := range []struct {
		want   string
		change func(*scene)
	}{
		{"tables: 65", func(sc *scene) { sc.tables = slices.Repeat(sc.tables, MaxTables+1) }},
		{"nodes", func(sc *scene) { sc.tables[0].Nodes = append(sc.tables[0].Nodes, make([]air.Node, MaxNodes)...) }},
		{"constraints", func(sc *scene) { sc.tables[0].Constraints = make([]air.NodeID, MaxConstraints+1) }},
		{"columns", func(sc *scene) { sc.tables[0].Width = MaxColumns }},
		{"lookup columns", func(sc *scene) { sc.tables[0].Lookups = slices.Repeat(sc.tables[0].Lookups, MaxLookups+1) }},
		{"operations", func(sc *scene) { l := &sc.tables[0].Lookups[0]; l.Tuples = slices.Repeat(l.Tuples, 1<<13) }},
		{"preprocessed values", func(sc *scene) { t := &sc.tables[0]; t.Prep, t.PrepWidth, t.PrepLogHeight = nil, 1<<12+1, 20 }},
		{"proof-of-work bits", func(sc *scene) { sc.fri.QueryPoWBits = MaxPoWBits + 1 }},
		{"proof-of-work bits", func(sc *scene) { sc.fri.CommitPoWBits = MaxPoWBits + 1 }},
		{"proof-of-work bits", func(sc *scene) { sc.protocol.LookupPoWBits = MaxPoWBits + 1 }},
		{"proof-of-work bits", func(sc *scene) { sc.protocol.OODPoWBits = MaxPoWBits + 1 }},
		{"proof-of-work bits", func(sc *scene) { sc.protocol.BatchPoWBits = MaxPoWBits + 1 }},
		{"queries", func(sc *scene) { sc.fri.NumQueries = MaxQueries + 1 }},
		{"blow-up", func(sc *scene) { sc.fri.LogBlowup = MaxLogBlowup + 1 }},
		{"blow-up", func(sc *scene) { sc.fri.LogBlowup, sc.protocol.Format = 0, system.Format07 }},
		{"arity", func(sc *scene) { sc.fri.MaxLogArity = MaxLogArity + 1 }},
		{"final polynomial", func(sc *scene) { sc.fri.LogFinalPolyLen = MaxLogFinalPolyLen + 1 }},
		{"cap height", func(sc *scene) { sc.fri.CapHeight = MaxCapHeight + 1 }},
		{"cap height", func(sc *scene) { sc.protocol.FoldCapHeight = MaxCapHeight + 1 }},
		{"full rounds", withRounds(MinFullRounds-2, 20)},
		{"full rounds", withRounds(MaxFullRounds+2, 20)},
		{"partial rounds", withRounds(8, MinPartialRounds-1)},
		{"partial rounds", withRounds(8, MaxPartialRounds+1)},
	} {
		sc := newScene(2)
		c.change(sc)
		if _, err := Open(sc.body()); !errors.Is(err, ErrLimit) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v, want the limit of %s", err, c.want)
		}
	}
	if _, err := Open(make([]byte, MaxBodyBytes+1)); !errors.Is(err, ErrLimit) {
		t.Errorf("a body that is too large: %v", err)
	}
}

func TestOpenRefuses(t *testing.T) {
	good := newScene(2).body()
	for name, c := range map[string]struct {
		body []byte
		want error
	}{
		"no commitment": {definition.EncodeBody(newScene(2).system()), ErrDefinition},
		"truncated":     {good[:len(good)-1], ErrDefinition},
		"bytes follow":  {append(slices.Clone(good), 0), ErrDefinition},
		"empty":         {nil, ErrDefinition},
	} {
		if _, err := Open(c.body); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}

func TestPrepareRefuses(t *testing.T) {
	prepare := func(b blobs) error {
		_, _, err := Prepare(must(Open(b.body)), "acme", b.witness)
		return err
	}
	// The prover would make this proof, and every voter would reject it.
	short := newScene(5)
	short.fri.CapHeight = 4
	short.tables = append(short.tables, air.Table{Name: "short", Width: 1, Packed: true, MaxDegree: air.NoDegreeHint})
	short.traces = append(short.traces, matrix.Matrix{Width: 1, Values: make([]field.Elem, 2)})
	short.statement.LogHeights, short.statement.Publics = []int{5, 1}, make([][]field.Elem, 2)
	short.statement.Periodic = append(short.statement.Periodic, nil)
	wantTenantFault(t, prepare(short.blobs()), `table "short" has 2^1 rows, but the Merkle cap`)

	b := newScene(4).blobs()
	statement, traces, _ := decodeWitness(b.witness)
	for want, witness := range map[string][]byte{
		"not a witness blob":    traces,
		"truncated":             EncodeWitness(statement, traces[:len(traces)-4]),
		"should be a statement": EncodeWitness(traces, statement),
	} {
		wantTenantFault(t, prepare(blobs{body: b.body, witness: witness}), want)
	}

	large := newScene(2)
	large.tables[0].Width, large.fri.NumQueries = 1<<13, MaxQueries
	for want, b := range map[string]blobs{
		"bytes that the proof can have":         {body: large.body(), witness: EncodeWitness(definition.EncodeStatement(&large.statement), nil)},
		"bytes of the statement:":               {body: b.body, witness: EncodeWitness(make([]byte, MaxStatementBytes+1), traces)},
		"bytes of the statement and the traces": {body: b.body, witness: make([]byte, MaxWitnessBytes+1)},
	} {
		if err := prepare(b); !errors.Is(err, ErrLimit) || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want the limit of %s", err, want)
		}
	}
	if _, _, err := Prepare(must(Open(b.body)), "", b.witness); !errors.Is(err, spec.ErrSpec) {
		t.Errorf("no tenant: %v", err)
	}
}

// A node takes several times as long if its operand has left the caches, and a constraint is folded once for each
// coefficient of the extension.
func TestCellsCountSlowNodesAndConstraints(t *testing.T) {
	sum := func(operand func(node int32) int32) uint64 {
		sc := newScene(2)
		for table := &sc.tables[0]; len(table.Nodes) < MaxNodes; {
			n := int32(len(table.Nodes))
			table.Nodes = append(table.Nodes, air.Node{Op: air.OpAdd, A: n - 1, B: operand(n)})
		}
		return engine.Cells(sc.system(), []int{16})
	}
	if near, far := sum(func(int32) int32 { return 0 }), sum(func(n int32) int32 { return n / 2 }); far < 2*near {
		t.Errorf("%d cells with distant operands, want at least twice %d", far, near)
	}
	constraints := func(degree int) uint64 {
		sc := newScene(2)
		sc.degree, sc.tables[0].Constraints = degree, make([]air.NodeID, MaxConstraints)
		return engine.Cells(sc.system(), []int{16})
	}
	if four, eight := constraints(4), constraints(8); 2*eight < 3*four {
		t.Errorf("%d cells for an extension of degree 8, want at least 1.5 times %d", eight, four)
	}
}

func TestCellsCountAllWork(t *testing.T) {
	count := func(change func(*scene)) uint64 {
		sc := newScene(2)
		change(sc)
		return engine.Cells(sc.system(), []int{16})
	}
	plain := count(func(*scene) {})
	for name, change := range map[string]func(*scene){
		"hiding":   (*scene).hide,
		"blow-up":  func(sc *scene) { sc.fri.LogBlowup = 3 },
		"columns":  func(sc *scene) { sc.tables[0].Width = 200 },
		"grinding": func(sc *scene) { sc.protocol.OODPoWBits = 24 },
		"nodes":    func(sc *scene) { sc.tables[0].Nodes = append(sc.tables[0].Nodes, make([]air.Node, 16000)...) },
		"messages": func(sc *scene) { l := &sc.tables[0].Lookups[0]; l.Tuples = slices.Repeat(l.Tuples, 64) },
	} {
		if got := count(change); got < 2*plain {
			t.Errorf("%s: %d cells, want at least twice %d", name, got, plain)
		}
	}
}
