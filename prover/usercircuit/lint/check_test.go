//width:both

package lint_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit/lint"
)

var f = cmp.Or(field.ByName("koalabear"), field.ByName("goldilocks"))

const rows = 256

// draft is a table whose main columns appear as the test names them.
type draft struct {
	*air.Builder
	periodic [][]field.Elem
	// These are preprocessed columns: 1 on the first 200 rows, its opposite, 1 on row 0, 1 on row 131, and the number of the row.
	active, padding, start, lonely, number air.Expr
	x, y, z, m, a, b, c                    air.Expr
}

func newDraft() *draft { return newDraftOf(80) }

func newDraftOf(width int) *draft {
	d := &draft{Builder: air.NewBuilder(f, "t", width, 1)}
	var values []field.Elem
	for r := range rows {
		for _, is := range []bool{r < 200, r >= 200, r == 0, r == 131} {
			values = append(values, map[bool]field.Elem{true: f.One()}[is])
		}
		values = append(values, f.FromUint(uint64(r)))
	}
	d.SetPreprocessed(5, values)
	d.active, d.padding, d.start, d.lonely, d.number = d.Prep(0), d.Prep(1), d.Prep(2), d.Prep(3), d.Prep(4)
	d.x, d.y, d.z, d.m, d.a, d.b, d.c = d.Main(0), d.Main(1), d.Main(2), d.Main(3), d.Main(4), d.Main(5), d.Main(6)
	return d
}

func (d *draft) period(values ...uint64) air.Expr {
	var column []field.Elem
	for _, v := range values {
		column = append(column, f.FromUint(v))
	}
	d.periodic = append(d.periodic, column)
	return d.NewPeriodic()
}

// claim compares a column with the public value under some guards.
func (d *draft) claim(guards ...air.Expr) { d.under(d.x.Sub(d.Public(0)), guards...) }

func (d *draft) under(zero air.Expr, guards ...air.Expr) {
	for _, guard := range slices.Backward(guards) {
		zero = guard.Mul(zero)
	}
	d.AssertZero(zero)
}

func (d *draft) bits(columns ...air.Expr) {
	for _, column := range columns {
		d.AssertBool(column)
	}
}

func bit(e air.Expr) air.Expr { return e.Not().Mul(e) }

// ask looks x up in a table of the numbers of the rows.
func (d *draft) ask(count air.Expr, weight uint32) {
	d.Send("table", count, weight, d.x)
	d.Provide("table", d.Main(79), d.number)
}

// pass sends x on a bus without entries.
func (d *draft) pass(count air.Expr, weight uint32) {
	d.Send("wire", count, weight, d.x)
	d.Receive("wire", d.Const(1), 1, d.number)
}

// flags returns so many bits and their sum.
func (d *draft) flags(n int) (flags []air.Expr, sum air.Expr) {
	sum = d.Const(0)
	for i := range n {
		flags = append(flags, d.Main(10+i))
		sum = sum.Add(flags[i])
	}
	d.bits(flags...)
	return flags, sum
}

// packed returns a circuit as a definition has it, with one weight for each lookup column.
func packed(c *air.Circuit) *air.Circuit {
	rules := lookup.Rules{Budget: 9, LogHeight: 8, Periods: slices.Repeat([]int{1}, c.Tables[0].Periodic)}
	c = lookup.Pack(c, []lookup.Rules{rules})
	for k := range c.Tables[0].Lookups {
		l := &c.Tables[0].Lookups[k]
		weight := (&lookup.Column{Exclusive: l.Kind == air.Exclusive, Tuples: l.Tuples}).Weight()
		l.Tuples = slices.Clone(l.Tuples)
		for i := range l.Tuples {
			l.Tuples[i].Weight, weight = uint32(weight), 0
		}
	}
	return c
}

func (d *draft) circuit() *air.Circuit { return &air.Circuit{Field: f, Tables: []air.Table{d.Table()}} }

// isAdvice reports whether a finding is about what the prover can choose freely, or about a repetition.
func isAdvice(f lint.Finding) bool {
	return slices.Contains([]lint.Code{
		lint.UnconstrainedField, lint.AlwaysSatisfiable, lint.OptionalLookup, lint.OptionalPublic, lint.DuplicateConstraint, lint.PaddingEntry,
	}, f.Code) || f.Code == lint.NoRow && strings.Contains(f.Problem, "another constraint makes")
}

// codesOf omits the advice about free columns, which most of these fragments of circuits have.
func codesOf(report lint.Report) string {
	var codes []string
	for _, finding := range report.Findings {
		if !isAdvice(finding) {
			codes = append(codes, string(finding.Code))
		}
	}
	slices.Sort(codes)
	return strings.Join(slices.Compact(codes), " ")
}

type cases map[string]func(*draft)

// expect checks each table as it is written and as a definition has it.
func expect(t *testing.T, want string, ignored []lint.Code, tables cases) {
	t.Helper()
	for name, write := range tables {
		d := newDraft()
		write(d)
		author := lint.Author{Allows: func(code lint.Code, _ lint.Place) bool { return slices.Contains(ignored, code) }}
		for form, c := range map[string]*air.Circuit{"written": d.circuit(), "packed": packed(d.circuit())} {
			report := lint.Check(c, lint.Options{Author: author, Periodic: air.Periodic{d.periodic}})
			if got := codesOf(report); got != want || len(report.Unchecked) > 0 {
				t.Errorf("%s (%s): want %q, got %v", name, form, want, report)
			}
		}
	}
}

var (
	columns           = []lint.Code{lint.UnreadColumn}
	columnsAndPublics = []lint.Code{lint.UnreadColumn, lint.UnreadPublic}
)

func TestGuardsThatLeaveNoRow(t *testing.T) {
	expect(t, "no-row unread-public", columns, cases{
		"the last row is padding":        func(d *draft) { d.claim(d.active, d.Last()) },
		"the first row is no padding":    func(d *draft) { d.claim(d.First(), d.padding) },
		"two columns exclude each other": func(d *draft) { d.claim(d.active, d.padding) },
		"a column and its opposite":      func(d *draft) { d.claim(d.active, d.active.Not()) },
		"a product as one guard":         func(d *draft) { d.claim(d.active.Mul(d.active.Not())) },
		"guards on the right":            func(d *draft) { d.AssertZero(d.x.Sub(d.Public(0)).Mul(d.Last()).Mul(d.active)) },
		"a period ends with zero":        func(d *draft) { d.claim(d.period(1, 1, 1, 0), d.Last()) },
		"periods of two lengths":         func(d *draft) { d.claim(d.period(1, 0), d.period(0, 1, 0, 1, 0, 0, 0, 1)) },
		"a period misses a row":          func(d *draft) { d.claim(d.period(1, 0), d.lonely) },
		"the next row wraps around":      func(d *draft) { d.claim(d.Transition(), d.PrepNext(2)) },
		"padding never ends early":       func(d *draft) { d.claim(d.Transition(), d.padding, d.PrepNext(0)) },
		"a sum of dead guards":           func(d *draft) { d.claim(d.active.Mul(d.Last()).Add(d.padding.Mul(d.First()))) },
		"a number that is zero":          func(d *draft) { d.claim(d.lonely, d.number.SubConst(131)) },
		"guards on both sides":           func(d *draft) { d.under(d.active.Mul(d.x).Sub(d.active.Mul(d.Public(0))), d.Last()) },
		"terms that cancel on each row": func(d *draft) {
			gap := d.x.Sub(d.Public(0))
			d.AssertEqual(d.active.Mul(gap), d.padding.Not().Mul(gap))
		},
		"a bit and its opposite":        func(d *draft) { d.If(d.a, func() { d.If(d.a.Not(), func() { d.claim() }) }) },
		"a guarded bit":                 func(d *draft) { d.If(d.active, func() { d.If(d.a, func() { d.claim(d.a.Not()) }) }) },
		"bits that exclude each other":  func(d *draft) { d.bits(d.a, d.b, d.a.Add(d.b)); d.claim(d.a, d.b) },
		"a bit that ends with zero":     func(d *draft) { d.under(d.a, d.Last()); d.claim(d.a, d.Last()) },
		"a bit that copies a column":    func(d *draft) { d.bits(d.a); d.AssertEqual(d.a, d.active); d.claim(d.a, d.Last()) },
		"a next bit that starts with 0": func(d *draft) { d.under(d.a, d.First()); d.claim(d.Last(), d.Next(4)) },
		"a silent message":              func(d *draft) { d.pass(d.Const(1), 1); d.Send("wire", d.active.Mul(d.padding), 1, d.Public(0)) },
		"a message under opposite bits": func(d *draft) { d.bits(d.a); d.pass(d.a, 1); d.Send("wire", bit(d.a), 1, d.Public(0)) },
	})
	expect(t, "unread-public", columns, cases{
		"a dead term":         func(d *draft) { d.AssertEqual(d.x, d.active.Mul(d.padding).Mul(d.Public(0))) },
		"a dead branch":       func(d *draft) { d.under(d.active.Mul(d.x.Sub(d.Public(0))).Add(d.padding.Mul(d.y)), d.Last()) },
		"a term that cancels": func(d *draft) { d.AssertEqual(d.x.Add(d.Public(0)), d.Public(0).Add(d.y)) },
		"a dead field":        func(d *draft) { d.pass(d.Const(1), 1); d.Send("wire", d.padding, 1, d.active.Mul(d.Public(0))) },
	})
	expect(t, "", columns, cases{
		"one row in the middle":   func(d *draft) { d.claim(d.lonely) },
		"the row before it":       func(d *draft) { d.claim(d.PrepNext(3), d.period(1, 0), d.Transition()) },
		"the last active row":     func(d *draft) { d.claim(d.active, d.PrepNext(1)) },
		"a wrapped row":           func(d *draft) { d.claim(d.Last(), d.PrepNext(2)) },
		"a sum with a live guard": func(d *draft) { d.claim(d.active.Mul(d.padding).Add(d.lonely)) },
		"terms that differ once": func(d *draft) {
			gap := d.x.Sub(d.Public(0))
			d.AssertEqual(d.active.Mul(gap), d.active.Sub(d.lonely).Mul(gap))
		},
		"fixed conditions":           func(d *draft) { d.If(d.a, func() { d.If(d.active.Not(), func() { d.claim() }) }) },
		"a repeated condition":       func(d *draft) { d.If(d.a, func() { d.If(d.a, func() { d.claim() }) }) },
		"a column that is no bit":    func(d *draft) { d.under(d.a, d.First()); d.claim(d.a, d.a.Not()) },
		"a bit on most rows":         func(d *draft) { d.under(bit(d.a), d.lonely.Not()); d.claim(d.a, d.a.Not()) },
		"a bit that is 1 only once":  func(d *draft) { d.bits(d.a); d.AssertEqual(d.a, d.lonely); d.claim(d.a) },
		"a bit that changes":         func(d *draft) { d.bits(d.a); d.claim(d.a, d.Next(4).Not()) },
		"a column with three values": func(d *draft) { d.under(d.a.SubConst(2), bit(d.a)); d.claim(bit(d.a)) },
	})
}

func TestConstraintsThatAreAlwaysTrue(t *testing.T) {
	expect(t, "always-true", columnsAndPublics, cases{
		"equal sides":       func(d *draft) { d.AssertEqual(d.x, d.x) },
		"under a guard":     func(d *draft) { d.under(d.Next(0).Sub(d.Next(0)), d.Transition(), d.a) },
		"another order":     func(d *draft) { d.AssertEqual(d.x.Add(d.y), d.y.Add(d.x)) },
		"an expansion":      func(d *draft) { d.AssertEqual(d.x.Mul(d.y.AddConst(1)), d.y.Mul(d.x).Add(d.x)) },
		"equal branches":    func(d *draft) { d.AssertEqual(d.a.Mul(d.x).Add(d.a.Not().Mul(d.x)), d.x) },
		"a factor of zero":  func(d *draft) { d.AssertZero(d.x.Scale(uint64(f.Modulus()))) },
		"only fixed values": func(d *draft) { d.AssertEqual(d.active, d.padding.Not()) },
	})
}

func TestUnreadColumnsAreListed(t *testing.T) {
	d := newDraft()
	d.AssertEqual(d.Next(0), d.y.Mul(d.lonely).Add(d.z.Mul(d.active).Mul(d.padding)).Add(d.Public(0)))
	d.period(1)
	got := map[lint.Part][]int{}
	for _, finding := range lint.Check(d.circuit(), lint.Options{Periodic: air.Periodic{d.periodic}}).Findings {
		got[finding.Part] = finding.Indexes[:min(len(finding.Indexes), 3)]
	}
	if want := (map[lint.Part][]int{lint.MainColumn: {2, 3, 4}, lint.PreprocessedColumn: {2, 4}, lint.PeriodicColumn: {0}}); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestCountsThatBreakTheirBounds(t *testing.T) {
	expect(t, "unbounded-count", columnsAndPublics, cases{
		"a free column":           func(d *draft) { d.ask(d.m, 1) },
		"without entries":         func(d *draft) { d.pass(d.m, 1) },
		"a free receipt":          func(d *draft) { d.pass(d.Const(1), 1); d.Receive("wire", d.m, 1, d.y) },
		"under If":                func(d *draft) { d.If(d.a, func() { d.ask(d.m, 1) }) },
		"its opposite":            func(d *draft) { d.ask(d.m.Not(), 1) },
		"only a guard":            func(d *draft) { d.under(d.y.Sub(d.x.Square()).SubConst(5), d.m); d.ask(d.m, 1) },
		"a guard of both kinds":   func(d *draft) { d.under(d.y.Sub(d.x.Square()), d.m); d.under(d.y, d.m.Not()); d.ask(d.m, 1) },
		"not on the last row":     func(d *draft) { d.under(bit(d.m), d.Transition()); d.ask(d.m, 1) },
		"not on the first row":    func(d *draft) { d.under(bit(d.Next(3)), d.Transition()); d.ask(d.m, 1) },
		"not on padding":          func(d *draft) { d.under(bit(d.m), d.active); d.ask(d.m, 1) },
		"not on one row":          func(d *draft) { d.under(bit(d.m), d.lonely.Not()); d.ask(d.m, 1) },
		"not on inactive rows":    func(d *draft) { d.If(d.a, func() { d.bits(d.m) }); d.ask(d.m, 1) },
		"the wrong column":        func(d *draft) { d.bits(d.a); d.ask(d.a.Add(d.m), 2) },
		"a copy of a free column": func(d *draft) { d.AssertEqual(d.m, d.y); d.ask(d.m, 1) },
		"a summand": func(d *draft) {
			d.under(d.Next(1).Sub(d.y).Sub(d.m), d.Transition())
			d.under(d.y, d.First())
			d.ask(d.m, 1)
		},
		"half a test for zero":  func(d *draft) { d.AssertEqual(d.m, d.y.Mul(d.z).Not()); d.ask(d.m, 1) },
		"only the sum is a bit": func(d *draft) { d.bits(d.a.Add(d.m)); d.ask(d.m, 1) },
		"a guard of many bits": func(d *draft) {
			for i := range 69 {
				d.under(bit(d.Main(10+i)), d.m)
			}
			d.ask(d.m, 1)
		},
	})
	expect(t, "count-above-weight", append(columnsAndPublics, lint.UnsoundLookup), cases{
		"a constant":            func(d *draft) { d.ask(d.Const(2), 1) },
		"a constant under If":   func(d *draft) { d.If(d.a, func() { d.ask(d.Const(1<<27), 1) }) },
		"a receipt under If":    func(d *draft) { d.pass(d.Const(1), 1); d.If(d.a, func() { d.Receive("wire", d.Const(9), 1, d.y) }) },
		"a fixed guard":         func(d *draft) { d.If(d.lonely, func() { d.ask(d.Const(3), 2) }) },
		"a fixed column":        func(d *draft) { d.ask(d.number, 254) },
		"a scaled fixed column": func(d *draft) { d.bits(d.a); d.ask(d.a.Mul(d.number), 200) },
		"a periodic column":     func(d *draft) { d.ask(d.period(1, 0, 2, 0), 1) },
		"a sum of bits":         func(d *draft) { d.bits(d.a, d.b); d.ask(d.a.Add(d.b), 1) },
		"a bit plus one":        func(d *draft) { d.bits(d.a); d.ask(d.a.AddConst(1), 1) },
		"a defined sum":         func(d *draft) { d.bits(d.a, d.b); d.AssertEqual(d.m, d.a.Add(d.b.Scale(4))); d.ask(d.m, 4) },
		"a defined multiple":    func(d *draft) { d.bits(d.a); d.AssertEqual(d.m, d.a.Scale(1000)); d.ask(d.m, 1) },
		"three values":          func(d *draft) { d.under(d.m.SubConst(7), bit(d.m)); d.ask(d.m, 2) },
		"five bits":             func(d *draft) { _, sum := d.flags(5); d.ask(sum, 4) },
		"a forgotten flag":      func(d *draft) { _, sum := d.flags(20); d.bits(sum, d.a); d.ask(d.a.Add(sum), 1) },
	})
	expect(t, "cancelled-lookup", columnsAndPublics, cases{
		"a receipt":          func(d *draft) { d.ask(d.Const(1), 1); d.Receive("table", d.Const(1), 1, d.y) },
		"a receipt of a bit": func(d *draft) { d.bits(d.a); d.ask(d.Const(1), 1); d.Receive("table", d.a, 1, d.y) },
		"minus one":          func(d *draft) { d.ask(d.Const(1), 1); d.Send("table", d.Const(1).Neg(), 1, d.y) },
		"a sign":             func(d *draft) { d.AssertEqual(d.m.Square(), d.Const(1)); d.ask(d.m, 1) },
		"three values":       func(d *draft) { d.under(d.m.AddConst(1), bit(d.m)); d.ask(d.m, 1) },
		"a difference":       func(d *draft) { d.bits(d.a, d.b); d.ask(d.a.Sub(d.b), 1) },
		"the rest of one":    func(d *draft) { d.bits(d.a, d.b); d.ask(d.a.Not().Sub(d.b), 1) },
		"a step":             func(d *draft) { d.bits(d.a); d.ask(d.Next(4).Sub(d.a), 1) },
		"a fixed step":       func(d *draft) { d.ask(d.PrepNext(0).Sub(d.active), 1) },
		"a local lookup": func(d *draft) {
			d.AssertEqual(d.m.Square(), d.Const(1))
			d.Local(air.LocalTuple{Fields: []air.Expr{d.x}, Count: d.m, Weight: 1}, air.LocalTuple{Fields: []air.Expr{d.number}, Count: d.y.Neg()})
		},
	})
}

func TestCorrectCountsGetNoFinding(t *testing.T) {
	expect(t, "", columnsAndPublics, cases{
		"a constant":         func(d *draft) { d.ask(d.Const(3), 3) },
		"a generous weight":  func(d *draft) { d.bits(d.a); d.ask(d.a, 100) },
		"Lookup":             func(d *draft) { d.ask(d.Const(1), 1); d.If(d.a, func() { d.Lookup("table", d.m, d.y) }) },
		"a square":           func(d *draft) { d.AssertEqual(d.m.Square(), d.m); d.ask(d.m, 1) },
		"a product":          func(d *draft) { d.bits(d.a, d.b); d.AssertEqual(d.m, d.a.Mul(d.b)); d.ask(d.m, 1) },
		"a copy":             func(d *draft) { d.AssertEqual(d.m, d.active); d.ask(d.m, 1) },
		"zero on padding":    func(d *draft) { d.under(bit(d.m), d.active); d.under(d.m, d.padding); d.ask(d.m, 1) },
		"zero if inactive":   func(d *draft) { d.If(d.a, func() { d.bits(d.m) }); d.under(d.m, d.a.Not()); d.ask(d.m, 1) },
		"in two constraints": func(d *draft) { d.under(bit(d.Next(3)), d.Transition()); d.under(d.m.Not(), d.First()); d.ask(d.m, 1) },
		"exclusive bits":     func(d *draft) { d.bits(d.a, d.b); d.under(d.a, d.b); d.ask(d.a.Add(d.b), 1) },
		"through a third bit": func(d *draft) {
			d.bits(d.a, d.b, d.c)
			d.under(d.c, d.a)
			d.under(d.c.Not(), d.b)
			d.ask(d.a.Add(d.b), 1)
		},
		"through their bodies": func(d *draft) {
			d.bits(d.a, d.b)
			d.under(d.y.Sub(d.z), d.a)
			d.under(d.y.Sub(d.z).SubConst(1), d.b)
			d.ask(d.a.Add(d.b), 1)
		},
		"an implication":    func(d *draft) { d.bits(d.a, d.b); d.under(d.a.Not(), d.b); d.ask(d.a.Sub(d.b), 1) },
		"one of many flags": func(d *draft) { flags, sum := d.flags(40); d.bits(sum); d.ask(flags[3].Add(flags[30]), 1) },
		"a sum of flags":    func(d *draft) { _, sum := d.flags(60); d.AssertEqual(sum, d.Const(1)); d.ask(sum, 1) },
		"a very large sum":  func(d *draft) { flags, sum := d.flags(69); d.bits(sum); d.ask(flags[0].Add(flags[1]), 1) },
		"set by each opcode": func(d *draft) {
			d.bits(d.a, d.b)
			d.AssertEqual(d.a, d.b.Not())
			d.under(d.m, d.a)
			d.under(d.m.Not(), d.b)
			d.ask(d.m, 1)
		},
		"a test for zero":    func(d *draft) { d.AssertEqual(d.m, d.y.Mul(d.z).Not()); d.under(d.m, d.y); d.ask(d.m, 1) },
		"a number in bits":   func(d *draft) { d.bits(d.a, d.b); d.AssertEqual(d.m, d.a.Add(d.b.Scale(2))); d.ask(d.m, 3) },
		"a range check":      func(d *draft) { d.Send("table", d.Const(1), 1, d.m); d.ask(d.m, 255) },
		"flags of a program": func(d *draft) { d.Send("table", d.Const(1), 1, d.a.Add(d.b.Scale(2))); d.ask(d.a.Add(d.b), 1) },
		"a public count":     func(d *draft) { d.ask(d.Public(0), 1) },
		"by induction": func(d *draft) {
			d.under(d.m.Not(), d.First())
			d.under(d.Next(3).Sub(d.m), d.Transition())
			d.ask(d.m, 1)
		},
		"by backward induction": func(d *draft) {
			d.under(d.y.Not(), d.Last())
			d.under(d.Next(1).Sub(d.y), d.Transition())
			d.AssertEqual(d.m, d.y)
			d.ask(d.m, 1)
		},
		"rotating flags": func(d *draft) {
			for i, start := range []uint64{1, 0, 0} {
				d.under(d.Main(4+i).SubConst(start), d.First())
				d.under(d.Next(4+(i+1)%3).Sub(d.Main(4+i)), d.Transition())
			}
			d.ask(d.a.Add(d.b), 1)
		},
		"a signed permutation": func(d *draft) { d.AssertEqual(d.m.Square(), d.Const(1)); d.pass(d.m, 1) },
		"two kinds of message": func(d *draft) {
			d.Send("mixed", d.Const(1), 1, d.Const(0), d.x)
			d.Provide("mixed", d.m, d.Const(0), d.number)
			d.Send("mixed", d.Const(1), 1, d.Const(1), d.y)
			d.Receive("mixed", d.Const(1), 1, d.Const(1), d.z)
		},
		"the opposite convention": func(d *draft) { d.Receive("table", d.Const(1), 1, d.x); d.Send("table", d.m, 0, d.number) },
		"a memory": func(d *draft) {
			d.Send("cell", d.active.Sub(d.lonely.Scale(50)), 1, d.x)
			d.Send("cell", d.padding.Scale(9).Neg(), 0, d.y)
		},
	})
}

func TestExclusiveLookups(t *testing.T) {
	for want, constrain := range (cases{
		"":                     func(d *draft) { d.bits(d.a, d.b, d.a.Add(d.b)) },
		"overlapping-branches": func(d *draft) { d.bits(d.a, d.b) },
		"unbounded-count":      func(d *draft) { d.bits(d.a.Add(d.b)) },
	}) {
		d := newDraft()
		constrain(d)
		d.ask(d.Const(1), 1)
		d.Local(air.LocalTuple{Fields: []air.Expr{d.y, d.a}, Count: d.Const(1), Weight: 1}, air.LocalTuple{Fields: []air.Expr{d.z, d.b}, Count: d.Const(1), Weight: 1})
		c := d.circuit()
		l := &c.Tables[0].Lookups[2]
		l.Kind, l.Bus = air.Exclusive, "table"
		for i, tuple := range l.Tuples {
			l.Tuples[i].Fields, l.Tuples[i].Flag = tuple.Fields[:1], tuple.Fields[1]
		}
		author := lint.Author{Allows: func(code lint.Code, _ lint.Place) bool { return slices.Contains(columnsAndPublics, code) }}
		if report := lint.Check(packed(c), lint.Options{Author: author}); codesOf(report) != want {
			t.Errorf("want %q, got %v", want, report)
		}
	}
}

// A random guard is a sum of products of fixed factors. Its values are computed here, in integers.
func TestRandomGuardsAreJudgedRowByRow(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	outcomes := map[bool]int{}
	for range 300 {
		d := newDraft()
		type factor struct {
			air.Expr
			on func(row int) bool
		}
		third, phase := d.period(0, 0, 1, 0), d.period(1, 0)
		factors := []factor{
			{d.active, func(r int) bool { return r < 200 }},
			{d.PrepNext(1), func(r int) bool { return (r+1)%rows >= 200 }},
			{d.start, func(r int) bool { return r == 0 }},
			{d.PrepNext(2), func(r int) bool { return r == rows-1 }},
			{d.lonely, func(r int) bool { return r == 131 }},
			{d.PrepNext(3), func(r int) bool { return r == 130 }},
			{third, func(r int) bool { return r%4 == 2 }},
			{phase, func(r int) bool { return r%2 == 0 }},
		}
		sum, live := d.Const(0), false
		for range 1 + random.IntN(2) {
			term, on := d.x.Sub(d.Public(0)), slices.Repeat([]bool{true}, rows)
			for range 2 + random.IntN(3) {
				next, opposite := factors[random.IntN(len(factors))], random.IntN(4) == 0
				if opposite {
					next.Expr = next.Not()
				}
				term = next.Mul(term)
				for r := range on {
					on[r] = on[r] && next.on(r) != opposite
				}
			}
			sum, live = sum.Add(term), live || slices.Contains(on, true)
		}
		d.AssertZero(sum)
		outcomes[live]++
		want := map[bool]string{true: "unread-column", false: "no-row unread-column unread-public"}[live]
		if report := lint.Check(d.circuit(), lint.Options{Periodic: air.Periodic{d.periodic}}); codesOf(report) != want {
			t.Fatalf("want %q, got %v", want, report)
		}
	}
	if min(outcomes[true], outcomes[false]) < 50 {
		t.Errorf("the guards are too alike: %v", outcomes)
	}
}

func TestValuesMayComeSeparatelyOrNotAtAll(t *testing.T) {
	d := newDraft()
	d.claim(d.active, d.Last())
	d.under(d.y, d.period(1, 0), d.Last())
	c := packed(d.circuit())
	values := field.Bytes(c.Tables[0].Prep)
	c.Tables[0].Prep, c.Tables[0].PrepLogHeight = nil, 8
	if report := lint.Check(c, lint.Options{}); codesOf(report) != "unread-column" || len(report.Unchecked) != 2 {
		t.Errorf("without values: %v", report)
	}
	report := lint.Check(c, lint.Options{Preprocessed: values, Periodic: air.Periodic{d.periodic}})
	if !slices.Equal(report.Findings[0].Indexes, []int{0, 1}) || report.Findings[0].Code != lint.NoRow || len(report.Unchecked) > 0 {
		t.Errorf("with values: %v", report)
	}
}

// Each row of this table needs a new evaluation of a long expression, which is zero on all of them.
func TestWorkIsLimitedAndTheReportSaysSo(t *testing.T) {
	testenv.Long(t)
	b := air.NewBuilder(f, "t", 1, 1)
	b.SetPreprocessed(2, slices.Repeat([]field.Elem{f.One()}, 2<<16))
	long := b.Public(0)
	for range 20_000 {
		long = long.Square().Add(b.Main(0))
	}
	b.AssertEqual(b.Prep(0).Mul(long), b.Prep(1).Mul(long))
	report := lint.Check(&air.Circuit{Field: f, Tables: []air.Table{b.Table()}}, lint.Options{})
	if len(report.Findings) > 0 || !strings.Contains(fmt.Sprint(report.Unchecked), "limit of work") {
		t.Errorf("%v", report)
	}
}

// A constraint takes four bytes of a definition, however many cells it reads.
func TestRepeatedConstraintsUseUpTheBudget(t *testing.T) {
	testenv.Long(t)
	const side = 64
	b := air.NewBuilder(f, "t", side*side, 0)
	product := b.Const(1)
	for i := range side {
		sum := b.Const(0)
		for j := range side {
			sum = sum.Add(b.Main(side*i + j))
		}
		product = product.Mul(sum)
	}
	for range 20_000 {
		b.AssertZero(product)
	}
	c := &air.Circuit{Field: f, Tables: []air.Table{b.Table()}}
	if report := lint.Check(c, lint.Options{Author: lint.Author{WantsAll: true}}); codesOf(report) != "not-checked" {
		t.Errorf("%v", report)
	}
}

func TestPartThatIsNotCheckedCanBeAFinding(t *testing.T) {
	b := air.NewBuilder(f, "t", 1, 0)
	b.AssertEqual(b.Main(0), b.NewPeriodic())
	c := &air.Circuit{Field: f, Tables: []air.Table{b.Table()}}
	author := lint.Author{WantsAll: true}
	if report := lint.Check(c, lint.Options{Author: author}); codesOf(report) != "not-checked" || len(report.Unchecked) > 0 {
		t.Errorf("%v", report)
	}
	author.Allows = lint.Rule{Code: lint.NotChecked, Table: -1, Index: -1}.Matches
	if report := lint.Check(c, lint.Options{Author: author}); len(report.Findings) > 0 || len(report.Unchecked) != 1 {
		t.Errorf("if it is intended: %v", report)
	}
}

func TestRules(t *testing.T) {
	at := lint.Place{Table: 1, Part: lint.Constraint, Index: 7}
	for text, want := range map[string]bool{
		"no-row": true, " no-row:1": true, "no-row:1:7": true, "no-row:0": false, "no-row:1:6": false, "always-true": false,
		"no-row:1:0-7": true, "no-row:1:7-9": true, "no-row:0-1:9,2-8,3": true, "no-row:1:0-6,8-9": false, "no-row:0,2-3": false,
		"no-row:1:0-9223372036854775807": true,
	} {
		if rule, err := lint.ParseRule(text); err != nil || rule.Matches(lint.NoRow, at) != want {
			t.Errorf("%q: %v, %v", text, rule, err)
		}
	}
	for _, text := range []string{"", "no-rows", "no-row:", "no-row:-1", "no-row:t", "no-row:1:2:3", "no-row:1:3-2", "no-row:1:2-", "no-row:1:2,", "no-row:1:1-2-3"} {
		if _, err := lint.ParseRule(text); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}
