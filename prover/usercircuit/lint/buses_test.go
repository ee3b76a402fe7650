package lint_test

import (
	"math/bits"
	"slices"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/lookup"
	"rpp-node/prover/usercircuit/lint"
)

// blindingColumns random columns have 128 bits.
var blindingColumns = 1 + 127/bits.Len64(uint64(f.Modulus()))

func (d *draft) columns(from, count int) (list []air.Expr) {
	for i := range count {
		list = append(list, d.Main(from+i))
	}
	return list
}

// blind exchanges a message of some columns between tables. The first table sends it.
func blind(bus string, from, count int, tables ...*draft) {
	for i, d := range tables {
		if i == 0 {
			d.Send(bus, d.start, 0, d.columns(from, count)...)
		} else {
			d.Receive(bus, d.start, 0, d.columns(from, count)...)
		}
	}
}

func circuitOf(tables ...*draft) *air.Circuit {
	c := &air.Circuit{Field: f}
	for _, d := range tables {
		c.Tables = append(c.Tables, d.Table())
	}
	return c
}

func ignoring(codes ...lint.Code) lint.Author {
	return lint.Author{Allows: func(code lint.Code, _ lint.Place) bool { return slices.Contains(codes, code) }}
}

// Tables 1 and 3 share a bus with a secret. Table 0 has no lookup.
func TestHidingProofRevealsABusUnlessBlindingConnectsItsTables(t *testing.T) {
	n := blindingColumns
	corrupted := func(corrupt func(*draft, air.Expr)) func(a, b, c *draft) {
		return func(a, _, c *draft) {
			blind("blind", 20, n, a, c)
			corrupt(a, a.Main(20))
		}
	}
	for name, c := range map[string]struct {
		write    func(a, b, c *draft)
		revealed []string
	}{
		"no blinding":              {func(_, _, _ *draft) {}, []string{"secret"}},
		"blinding":                 {func(a, _, c *draft) { blind("blind", 20, n, a, c) }, nil},
		"blinding through a table": {func(a, b, c *draft) { blind("one", 20, n, b, c); blind("two", 30, n, a, b) }, nil},
		"blinding of other tables": {func(a, b, _ *draft) { blind("blind", 20, n, a, b) }, []string{"secret"}},
		"too few random columns":   {func(a, _, c *draft) { blind("blind", 20, n-1, a, c) }, []string{"secret", "blind"}},
		"a count of zero": {func(a, _, c *draft) {
			a.Send("blind", a.start, 0, a.columns(20, n)...)
			c.Receive("blind", c.Const(0), 0, c.columns(20, n)...)
		}, []string{"secret"}},
		"a count with the factor zero": {func(a, _, c *draft) {
			a.Send("blind", a.start.Mul(a.Const(0)), 0, a.columns(20, n)...)
			c.Receive("blind", c.start, 0, c.columns(20, n)...)
		}, []string{"secret"}},
		"a column that is zero":     {corrupted(func(d *draft, e air.Expr) { d.AssertZero(e) }), []string{"secret", "blind"}},
		"a column on the left":      {corrupted(func(d *draft, e air.Expr) { d.AssertEqual(e, d.y) }), []string{"secret", "blind"}},
		"a column on the right":     {corrupted(func(d *draft, e air.Expr) { d.AssertEqual(d.y, e) }), []string{"secret", "blind"}},
		"a negated column":          {corrupted(func(d *draft, e air.Expr) { d.AssertZero(e.Neg()) }), []string{"secret", "blind"}},
		"a column that is a count":  {corrupted(func(d *draft, e air.Expr) { d.Send("secret", e, 0, d.y) }), []string{"secret", "blind"}},
		"a column in another field": {corrupted(func(d *draft, e air.Expr) { d.Send("secret", d.active, 1, e) }), []string{"secret", "blind"}},
		"columns that are not adjacent": {func(a, _, c *draft) {
			a.Send("blind", a.start, 0, slices.Insert(a.columns(20, n), 1, a.Const(1))...)
			c.Receive("blind", c.start, 0, slices.Insert(c.columns(20, n), 1, c.Const(1))...)
		}, []string{"secret", "blind"}},
		"a fixed column": {func(a, _, c *draft) {
			a.Send("blind", a.start, 0, append(a.columns(20, n-1), a.lonely)...)
			a.AssertZero(a.m) // It has the same index as that fixed column.
			c.Receive("blind", c.start, 0, c.columns(20, n)...)
		}, []string{"secret", "blind"}},
	} {
		tables := []*draft{newDraft(), newDraft(), newDraft(), newDraft()}
		for _, d := range tables[1:] {
			d.Local(air.LocalTuple{Fields: []air.Expr{d.z}, Count: d.active, Weight: 1}, air.LocalTuple{Fields: []air.Expr{d.number}, Count: d.c.Neg()})
		}
		tables[1].Send("secret", tables[1].active, 1, tables[1].x)
		tables[3].Receive("secret", tables[3].active, 1, tables[3].x)
		c.write(tables[1], tables[2], tables[3])
		circuit := circuitOf(tables...)
		var got []string
		for _, gap := range lookup.Gaps(circuit, n) {
			got = append(got, gap.Bus)
		}
		if !slices.Equal(got, c.revealed) {
			t.Errorf("%s: the buses %q are revealed, want %q", name, got, c.revealed)
		}
		for _, hiding := range []bool{false, true} {
			findings := lint.Check(circuit, lint.Options{Hiding: hiding, ExtensionDegree: n}).Findings
			findings = slices.DeleteFunc(findings, func(f lint.Finding) bool { return f.Code != lint.RevealedBus || f.Severity != lint.Error })
			if want := hiding && c.revealed != nil; len(findings) > 1 || (len(findings) == 1) != want {
				t.Errorf("%s, hiding: %t: the findings are %v", name, hiding, findings)
			}
		}
	}
}

// The counts of a blinding bus mean nothing, but any other bus needs both sides.
func TestBusWithOneSide(t *testing.T) {
	ignored := append(columnsAndPublics, lint.UnsoundLookup)
	expect(t, "one-sided-bus", ignored, cases{
		"only a sender":            func(d *draft) { d.Send("wire", d.Const(1), 1, d.x) },
		"only receivers":           func(d *draft) { d.Receive("wire", d.Const(1), 1, d.x); d.Receive("wire", d.active, 1, d.y) },
		"only entries":             func(d *draft) { d.Provide("table", d.m, d.number); d.Provide("table", d.a, d.active) },
		"a misspelt name":          func(d *draft) { d.Send("table", d.Const(1), 1, d.x); d.Provide("tabel", d.m, d.number) },
		"a bit":                    func(d *draft) { d.bits(d.a); d.Send("wire", d.a, 1, d.x) },
		"a bit as a square":        func(d *draft) { d.AssertEqual(d.a.Square(), d.a); d.Send("wire", d.a, 1, d.x) },
		"the opposite of a bit":    func(d *draft) { d.bits(d.a); d.Send("wire", d.a.Not(), 1, d.x) },
		"a sum of bits":            func(d *draft) { d.bits(d.a, d.b); d.Send("wire", d.a.Add(d.b), 2, d.x) },
		"a bit in two constraints": func(d *draft) { d.bits(d.a); d.under(d.y.Sub(d.a), d.z); d.Send("wire", d.a, 1, d.x) },
		"two negative factors": func(d *draft) {
			d.bits(d.a)
			d.Send("wire", d.a.Neg().Mul(d.active.Neg()), 1, d.x)
			d.Send("wire", d.a, 1, d.y)
		},
		"minus a negative count": func(d *draft) { d.bits(d.a); d.Send("wire", d.a.Sub(d.active.Neg()), 2, d.x) },
		"a periodic count":       func(d *draft) { d.Send("wire", d.period(1, 0), 1, d.x) },
		"one random message":     func(d *draft) { blind("blind", 20, blindingColumns, d) },
		"random messages with weights": func(d *draft) {
			d.Send("wide", d.active, 1, d.columns(20, blindingColumns)...)
			d.Send("wide", d.active, 1, d.columns(30, blindingColumns)...)
		},
		"a bus behind a blinding bus": func(d *draft) {
			d.Send("blind", d.start, 0, d.columns(20, blindingColumns)...)
			d.Send("blind", d.start, 0, d.columns(30, blindingColumns)...)
			d.Send("wire", d.Const(1), 1, d.x)
		},
	})
	minusOne := uint64(f.Modulus()) - 1
	expect(t, "", ignored, cases{
		"a sign":       func(d *draft) { d.AssertEqual(d.m.Square(), d.Const(1)); d.Send("wire", d.m, 1, d.x) },
		"three values": func(d *draft) { d.under(d.m.AddConst(1), d.m, d.m.Not()); d.Send("wire", d.m, 1, d.x) },
		"0 or -1": func(d *draft) {
			d.under(d.m.AddConst(1), d.m)
			d.Send("wire", d.m, 1, d.x)
			d.Send("wire", d.active, 1, d.y)
		},
		"1 or -1 in factors":      func(d *draft) { d.AssertZero(d.m.Not().Mul(d.m.Square().Sub(d.Const(1)))); d.Send("wire", d.m, 1, d.x) },
		"a difference of bits":    func(d *draft) { d.bits(d.a, d.b); d.Send("wire", d.a.Sub(d.b), 1, d.x) },
		"a bit times a sign":      func(d *draft) { d.bits(d.a, d.b, d.c); d.Send("wire", d.a.Sub(d.b).Mul(d.c), 1, d.x) },
		"a period with two signs": func(d *draft) { d.Send("wire", d.period(1, 1, 0, minusOne), 1, d.x) },
		"two blinding senders": func(d *draft) {
			d.Send("blind", d.m, 0, d.columns(20, blindingColumns)...)
			d.Send("blind", d.a, 0, d.columns(30, blindingColumns)...)
		},
	})
}

func TestLookupsThatProveNothing(t *testing.T) {
	expect(t, "unsound-lookup", columnsAndPublics, cases{
		"no weights": func(d *draft) { d.Send("wire", d.m, 0, d.x); d.Receive("wire", d.a, 0, d.y) },
		"two widths": func(d *draft) {
			d.Local(air.LocalTuple{Fields: []air.Expr{d.x}, Count: d.Const(1), Weight: 1}, air.LocalTuple{Fields: []air.Expr{d.y, d.z}, Count: d.m.Neg()})
		},
	})
}

// Some authors receive their queries, and send their entries.
func TestMistakesOnABusWithTheOppositeConvention(t *testing.T) {
	table := func(d *draft) { d.Send("table", d.m, 0, d.number) }
	for want, write := range (cases{
		"cancelled-lookup": func(d *draft) { d.Receive("table", d.Const(1), 1, d.x); d.Send("table", d.active, 1, d.y) },
		"":                 func(d *draft) { d.Receive("table", d.Const(1), 1, d.x); d.Receive("table", d.active, 1, d.y) },
	}) {
		d := newDraft()
		write(d)
		table(d)
		if report := lint.Check(d.circuit(), lint.Options{Author: ignoring(lint.UnreadColumn, lint.UnreadPublic, lint.UnsoundLookup)}); codesOf(report) != want {
			t.Errorf("want %q, got %v", want, report)
		}
	}
}

// Only two different constants tell messages apart.
func TestReceiptCancelsALookupOfTheSameKind(t *testing.T) {
	for name, c := range map[string]struct {
		kinds func(d *draft) (query, entry, receipt air.Expr)
		want  string
	}{
		"equal constants":         {func(d *draft) (_, _, _ air.Expr) { return d.Const(1), d.Const(1), d.Const(1) }, "cancelled-lookup"},
		"a receipt of any kind":   {func(d *draft) (_, _, _ air.Expr) { return d.Const(1), d.Const(1), d.z }, "cancelled-lookup"},
		"a table of any kind":     {func(d *draft) (_, _, _ air.Expr) { return d.z, d.active, d.Const(1) }, "cancelled-lookup"},
		"no query of that kind":   {func(d *draft) (_, _, _ air.Expr) { return d.Const(1), d.active, d.Const(2) }, ""},
		"no entries of that kind": {func(d *draft) (_, _, _ air.Expr) { return d.z, d.Const(1), d.Const(2) }, ""},
	} {
		expect(t, c.want, columnsAndPublics, cases{name: func(d *draft) {
			query, entry, receipt := c.kinds(d)
			d.Send("table", d.Const(1), 1, query, d.x)
			d.Provide("table", d.m, entry, d.number)
			d.Receive("table", d.Const(1), 1, receipt, d.y)
		}})
	}
}

func TestColumnsThatOnlyMessagesReadAreRead(t *testing.T) {
	b := air.NewBuilder(f, "t", 2, 1)
	b.Send("wire", b.Const(1), 1, b.Main(0), b.Public(0))
	b.Receive("wire", b.Const(1), 1, b.Main(1), b.Const(0))
	unused := air.NewBuilder(f, "a table needs a column", 1, 0)
	if report := lint.Check(&air.Circuit{Field: f, Tables: []air.Table{b.Table(), unused.Table()}}, lint.Options{}); len(report.Findings) > 0 {
		t.Errorf("the report is %v", report)
	}
}

func TestQueryWithoutAWeightBesideEntries(t *testing.T) {
	d := newDraft()
	d.ask(d.Const(1), 1)
	d.Send("table", d.active, 0, d.y)
	if report := lint.Check(d.circuit(), lint.Options{Author: ignoring(lint.UnreadColumn, lint.UnreadPublic, lint.UnsoundLookup)}); codesOf(report) != "count-above-weight" {
		t.Errorf("the report is %v", report)
	}
}

func TestFixedEntriesCanBeCancelledToo(t *testing.T) {
	d := newDraft()
	d.bits(d.a)
	d.Send("table", d.Const(1), 1, d.x)
	d.Provide("table", d.active, d.number)
	d.Receive("table", d.a, 1, d.y)
	if report := lint.Check(d.circuit(), lint.Options{Author: ignoring(columnsAndPublics...)}); codesOf(report) != "cancelled-lookup" {
		t.Errorf("the report is %v", report)
	}
}
