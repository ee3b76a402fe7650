package main

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/p3"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/system/weakness"
)

// weakCircuit has two counters, and one weakness. Its zero value has none.
type weakCircuit struct {
	name   weakness.Name
	hiding system.Hiding
	// The second table has 2^logRows rows. These three numbers have defaults.
	logRows, queries, capHeight int
	fixesPeriodic               bool
	// Both tables have spare columns after the counter. They are zero, except that the last row has the values of lastRow.
	spare   int
	lastRow []uint64
	// extend adds to both tables.
	extend func(b *air.Builder, table int)

	p3.Files
	stem string // of the three files
}

func weakCircuits() []*weakCircuit {
	hiding := system.Hiding{RandomCodewords: 5, Salt: 4, FoldSalt: 4}
	return []*weakCircuit{
		{name: weakness.ShortTable, hiding: hiding, logRows: 1},
		{name: weakness.FewCodewords, hiding: system.Hiding{RandomCodewords: 1, Salt: 4, FoldSalt: 4}},
		{name: weakness.ShortSalt, hiding: system.Hiding{RandomCodewords: 5, Salt: 3, FoldSalt: 4}},
		{name: weakness.ShortSalt, hiding: system.Hiding{RandomCodewords: 5, Salt: 4}},
		{name: weakness.RevealedBus, hiding: hiding, extend: shareCounter},
		{name: weakness.TableBelowCap, logRows: 2, capHeight: 7},
		{name: weakness.WeakHash},
		{name: weakness.UnsoundLookup, extend: func(b *air.Builder, _ int) {
			b.Local(air.LocalTuple{Fields: []air.Expr{b.Main(0)}, Count: b.Const(1), Weight: 1},
				air.LocalTuple{Fields: []air.Expr{b.Const(0), b.Main(0)}, Count: b.Const(1).Neg()})
		}},
		{name: weakness.UnboundPeriodic, extend: endAtPeriodicValue},
		{name: weakness.LowSecurity, queries: 40},
	}
}

func shareCounter(b *air.Builder, table int) {
	exchange(b, table, "numbers", b.Const(1), b.Main(0))
}

const blindingColumns = 5

// blindedCircuit has a blinding message in the spare columns, which are followed by its count.
func blindedCircuit(lastRow ...uint64) *weakCircuit {
	extend := func(b *air.Builder, table int) {
		shareCounter(b, table)
		var fields []air.Expr
		for k := range blindingColumns {
			fields = append(fields, b.Main(1+k))
		}
		count := b.Main(1 + blindingColumns)
		b.AssertZero(count.Square().Sub(count))
		exchange(b, table, "blinding", count, fields...)
	}
	hiding := system.Hiding{RandomCodewords: 5, Salt: 4, FoldSalt: 4}
	return &weakCircuit{name: weakness.RevealedBus, hiding: hiding, extend: extend, spare: blindingColumns + 1, lastRow: lastRow}
}

// exchange sends a message from the first table to the second.
func exchange(b *air.Builder, table int, bus string, count air.Expr, fields ...air.Expr) {
	if table == 0 {
		b.Send(bus, count, 1, fields...)
	} else {
		b.Receive(bus, count, 1, fields...)
	}
}

func endAtPeriodicValue(b *air.Builder, _ int) {
	b.When(b.Last(), func() { b.AssertEqual(b.Main(0), b.NewPeriodic()) })
}

const weakLogRows = 8

func (c *weakCircuit) params() fri.Params {
	return fri.Params{LogBlowup: 3, MaxLogArity: 1, NumQueries: cmp.Or(c.queries, 110), CapHeight: c.capHeight}
}

func (c *weakCircuit) inputs() (tables []*air.Builder, st verifier.Statement, traces []matrix.Matrix) {
	f := field.KoalaBear
	st = verifier.Statement{LogHeights: []int{weakLogRows, cmp.Or(c.logRows, weakLogRows)}, Publics: make([][]field.Elem, 2)}
	for i, logRows := range st.LogHeights {
		b := air.NewBuilder(f, "counter", 1+c.spare, 0)
		b.When(b.First(), func() { b.AssertZero(b.Main(0)) })
		b.When(b.Transition(), func() { b.AssertEqual(b.Next(0), b.Main(0).AddConst(1)) })
		if c.extend != nil {
			c.extend(b, i)
		}
		trace := matrix.New(1<<logRows, 1+c.spare)
		for r := range trace.Height() {
			trace.Row(r)[0] = f.FromUint(uint64(r))
		}
		for k, value := range c.lastRow {
			trace.Row(trace.Height() - 1)[1+k] = f.FromUint(value)
		}
		if b.Table().Periodic > 0 {
			st.Periodic = append(st.Periodic, [][]field.Elem{trace.Row(trace.Height() - 1)})
		}
		tables, traces = append(tables, b), append(traces, trace)
	}
	return tables, st, traces
}

// write makes the three files. They have the format of Plonky3 0.7, whose verifier accepts every weakness.
func (c *weakCircuit) write(t *testing.T) {
	t.Helper()
	builders, st, traces := c.inputs()
	f, rules := field.KoalaBear, lookup.Rules{Hiding: c.hiding != system.Hiding{}}
	var perTable []lookup.Rules
	written := &air.Circuit{Field: f}
	for i, b := range builders {
		if rules.LogHeight = st.LogHeights[i]; st.Periodic != nil {
			rules.Periods = []int{1}
		}
		written.Tables, perTable = append(written.Tables, b.Table()), append(perTable, rules)
	}
	protocol := system.DefaultProtocol(merkle.Poseidon2, c.params())
	protocol.Format, protocol.Hiding = system.Format07, c.hiding
	s, err := system.OpenCustom(lookup.Pack(written, perTable), field.ChallengeExt(f, 5), merkle.Poseidon2, c.params(), protocol)
	if err == nil && c.name == weakness.WeakHash {
		err = removeRound(s)
	}
	if err == nil && c.fixesPeriodic {
		s, err = definition.FixPeriodic(s, st.Periodic)
	}
	var encoded bytes.Buffer
	if err := cmp.Or(err, definition.WriteTraces(&encoded, traces)); err != nil {
		t.Fatal(err)
	}
	c.Files = p3.Files{Definition: definition.Encode(s), Statement: definition.EncodeStatement(&st), Traces: encoded.Bytes()}
	c.stem = filepath.Join(t.TempDir(), "weak")
	for suffix, b := range map[string][]byte{".circuit": c.Definition, ".statement": c.Statement, ".traces": c.Traces} {
		if err := os.WriteFile(c.stem+suffix, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}
