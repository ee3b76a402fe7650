//width:both

package lint_test

import (
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/usercircuit/lint"
)

// expectAdvice compares the advice about each table, as it is written and as a definition has it.
// The columns x, y and z are public on the first row.
func expectAdvice(t *testing.T, want lint.Code, tables cases) {
	t.Helper()
	for name, write := range tables {
		d := newDraft()
		for _, column := range []air.Expr{d.x, d.y, d.z} {
			d.under(column.Sub(d.Public(0)), d.First())
		}
		write(d)
		for form, c := range map[string]*air.Circuit{"written": d.circuit(), "packed": packed(d.circuit())} {
			if got := adviceOf(c); got != want {
				t.Errorf("%s (%s): got %q, want %q", name, form, got, want)
			}
		}
	}
}

func adviceOf(c *air.Circuit) lint.Code {
	var codes []string
	for _, finding := range lint.Check(c, lint.Options{Author: lint.Author{WantsAll: true}}).Findings {
		if isAdvice(finding) || finding.Code == lint.NotChecked {
			codes = append(codes, string(finding.Code))
		}
	}
	return lint.Code(strings.Join(slices.Compact(codes), " "))
}

// checkRange looks values up among the numbers of the rows.
func (d *draft) checkRange(enabled air.Expr, values ...air.Expr) {
	for _, value := range values {
		d.Lookup("range", enabled, value)
	}
	d.Provide("range", d.Main(79), d.number)
}

func TestColumnsThatSatisfyTheirConstraint(t *testing.T) {
	expectAdvice(t, lint.AlwaysSatisfiable, cases{
		"a carry":               func(d *draft) { d.AssertEqual(d.x.Add(d.y), d.z.Add(d.a.Scale(256))) },
		"a borrow with a guard": func(d *draft) { d.under(d.x.Sub(d.y).Add(d.a.Scale(256)).Sub(d.z), d.active) },
		"a low limb": func(d *draft) {
			d.AssertEqual(d.x, d.a.Add(d.b.Scale(256)))
			d.checkRange(d.Const(1), d.b)
		},
		"a quotient":            func(d *draft) { d.AssertEqual(d.x, d.a.Mul(d.y).Add(d.z)) },
		"a difference":          func(d *draft) { d.AssertEqual(d.a, d.x.Sub(d.y).SubConst(1)) },
		"a gap between rows":    func(d *draft) { d.under(d.a.Sub(d.Next(0).Sub(d.x)), d.Transition()) },
		"a digit":               func(d *draft) { d.under(d.Next(0).Sub(d.x.Scale(2).Add(d.a)), d.Transition()) },
		"a selector":            func(d *draft) { d.AssertEqual(d.z, d.a.Mul(d.x).Add(d.a.Not().Mul(d.y))) },
		"a selector of a step":  func(d *draft) { d.under(d.Next(0).Sub(d.y.Add(d.a.Mul(d.z.Sub(d.y)))), d.Transition()) },
		"a choice of constants": func(d *draft) { d.AssertEqual(d.z, d.a.Scale(3).Add(d.a.Not().Scale(5))) },
		"a guard":               func(d *draft) { d.under(d.x.Mul(d.y).Sub(d.z), d.a) },
	})
	expectAdvice(t, "", cases{
		"a carry that is a bit": func(d *draft) {
			d.AssertEqual(d.x.Add(d.y), d.z.Add(d.a.Scale(256)))
			d.bits(d.a)
		},
		"a carry with a range check": func(d *draft) {
			d.AssertEqual(d.x.Add(d.y), d.z.Add(d.a.Scale(256)))
			d.checkRange(d.Const(1), d.a)
		},
		"a result":             func(d *draft) { d.AssertEqual(d.x.Mul(d.y).Sub(d.z), d.a) },
		"a result in a sum":    func(d *draft) { d.AssertZero(d.a.Sub(d.x).Sub(d.y.Scale(3))) },
		"private factors":      func(d *draft) { d.AssertEqual(d.a.Mul(d.b), d.c) },
		"a square root":        func(d *draft) { d.AssertEqual(d.a.Square(), d.x) },
		"an inverse":           func(d *draft) { d.AssertEqual(d.x.Sub(d.y).Mul(d.a), d.Const(1)) },
		"an inverse if active": func(d *draft) { d.AssertEqual(d.x.Mul(d.a), d.active) },
		"one of two inverses":  func(d *draft) { d.AssertEqual(d.x.Mul(d.a).Add(d.y.Mul(d.b)), d.Const(1)) },
		"a test for zero": func(d *draft) {
			d.AssertEqual(d.x.Mul(d.a), d.b.Not())
			d.AssertZero(d.x.Mul(d.b))
		},
		"an expanded test for zero": func(d *draft) {
			d.AssertEqual(d.x.Mul(d.a), d.b)
			d.AssertEqual(d.x.Mul(d.b), d.x)
		},
		"a running sum":        func(d *draft) { d.under(d.Next(0).Sub(d.x.Add(d.a)), d.Transition()) },
		"a scalar product":     func(d *draft) { d.under(d.Next(0).Sub(d.x.Add(d.a.Mul(d.b))), d.Transition()) },
		"a column in two rows": func(d *draft) { d.under(d.Next(4).Scale(2).Sub(d.a.Scale(3)).Sub(d.x), d.Transition()) },
		"zero on padding rows": func(d *draft) { d.under(d.a, d.padding) },
	})
}

func TestFieldsThatNothingRestricts(t *testing.T) {
	ask := func(d *draft) { d.Lookup("op", d.Const(1), d.x, d.y, d.z) }
	expectAdvice(t, lint.UnconstrainedField, cases{
		"all fields": func(d *draft) {
			ask(d)
			d.Provide("op", d.m, d.a, d.b, d.c)
		},
		"the result": func(d *draft) {
			ask(d)
			d.bits(d.a, d.b)
			d.Provide("op", d.m, d.a, d.b, d.c)
		},
		"the value of a fixed key": func(d *draft) {
			ask(d)
			d.Provide("op", d.m, d.Const(1), d.number, d.c)
		},
		"a column of two tables": func(d *draft) {
			d.Lookup("range", d.Const(1), d.x)
			d.Provide("range", d.m, d.a)
			d.Lookup("pair", d.Const(1), d.x, d.y)
			d.Provide("pair", d.Main(78), d.number, d.a)
		},
		"a limb": func(d *draft) {
			d.Lookup("range", d.Const(1), d.x)
			d.bits(d.a)
			d.Provide("range", d.m, d.a.Add(d.b.Scale(2)))
		},
	})
	expectAdvice(t, "", cases{
		"a computed field": func(d *draft) {
			ask(d)
			d.Provide("op", d.m, d.a, d.b, d.a.Mul(d.b))
		},
		"an unused operand": func(d *draft) {
			ask(d)
			d.AssertEqual(d.c, d.a.Square())
			d.Provide("op", d.m, d.a, d.b, d.c)
		},
		"a private value with a range check": func(d *draft) { d.checkRange(d.Const(1), d.a) },
		"a permuted copy": func(d *draft) {
			d.Send("copy", d.Const(1), 1, d.x)
			d.Receive("copy", d.Const(1), 1, d.a)
		},
		"the old value of a memory": func(d *draft) {
			d.Receive("memory", d.Const(1), 1, d.x, d.a)
			d.Send("memory", d.Const(1), 1, d.x, d.y)
		},
	})
}

func TestTableWithoutRulesOnEitherSide(t *testing.T) {
	send, receive := (*air.Builder).Send, (*air.Builder).Receive
	for _, side := range [][2]func(*air.Builder, string, air.Expr, uint32, ...air.Expr){{send, receive}, {receive, send}} {
		for _, want := range []lint.Code{lint.UnconstrainedField, ""} {
			caller, unit := air.NewBuilder(f, "caller", 1, 2), air.NewBuilder(f, "unit", 3, 0)
			side[0](caller, "square", caller.Const(1), 1, caller.Public(0), caller.Public(1))
			unit.If(unit.Main(2), func() {
				side[1](unit, "square", unit.Const(1), 1, unit.Main(0), unit.Main(1))
				if want == "" {
					unit.AssertEqual(unit.Main(1), unit.Main(0).Square())
				}
			})
			if got := adviceOf(&air.Circuit{Field: f, Tables: []air.Table{caller.Table(), unit.Table()}}); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	}
}

func TestFlagsThatTurnALookupOff(t *testing.T) {
	expectAdvice(t, lint.OptionalLookup, cases{
		"a count":        func(d *draft) { d.checkRange(d.a, d.x, d.y) },
		"its complement": func(d *draft) { d.checkRange(d.a.Not(), d.x) },
		"a condition": func(d *draft) {
			d.If(d.a, func() { d.Lookup("range", d.active, d.x) })
			d.checkRange(d.Const(1))
		},
	})
	expectAdvice(t, "", cases{
		"a flag that the first row sets": func(d *draft) {
			d.under(d.a.Not(), d.First())
			d.checkRange(d.a, d.x)
		},
		"a choice between two lookups": func(d *draft) {
			d.Lookup("range", d.a.Not(), d.y)
			d.checkRange(d.a, d.x)
		},
		"a flag that a bus demands": func(d *draft) {
			d.pass(d.a, 1)
			d.checkRange(d.a, d.x)
		},
	})
}

func TestFlagsThatTurnAClaimOff(t *testing.T) {
	for want, tables := range map[lint.Code]cases{
		lint.OptionalPublic: {
			"a free flag":    func(d *draft) { d.claim(d.a) },
			"its complement": func(d *draft) { d.claim(d.a.Not()) },
			"a falling edge": func(d *draft) { d.claim(d.Transition(), d.a.Sub(d.Next(4))) },
		},
		"": {
			"a flag that the first row sets": func(d *draft) {
				d.under(d.a.Not(), d.First())
				d.claim(d.a)
			},
			"a flag that a bus demands": func(d *draft) {
				d.pass(d.a, 1)
				d.claim(d.a)
			},
			"a claim in both branches": func(d *draft) {
				d.claim(d.a)
				d.under(d.y.Sub(d.Public(0)), d.a.Not())
			},
		},
	} {
		for name, write := range tables {
			d := newDraft()
			d.bits(d.a)
			write(d)
			if got := adviceOf(d.circuit()); got != want {
				t.Errorf("%s: got %q, want %q", name, got, want)
			}
		}
	}
}

func TestRepeatedConstraints(t *testing.T) {
	expectAdvice(t, lint.DuplicateConstraint, cases{
		"a bit check": func(d *draft) { d.bits(d.a, d.b, d.a) },
		"another form": func(d *draft) {
			d.AssertEqual(d.x.Mul(d.y.Add(d.z)), d.Const(1))
			d.AssertEqual(d.Const(2), d.z.Mul(d.x).Add(d.x.Mul(d.y)).Scale(2))
		},
		"a range check": func(d *draft) { d.checkRange(d.Const(1), d.x, d.x) },
	})
	expectAdvice(t, "", cases{
		"a condition of several blocks": func(d *draft) {
			d.bits(d.a)
			d.If(d.a, func() { d.AssertEqual(d.x, d.y) })
			d.If(d.a, func() { d.bits(d.x) })
			d.If(d.a.Not(), func() { d.AssertEqual(d.x, d.z) })
		},
		"other guards": func(d *draft) {
			d.under(d.x.Sub(d.y), d.active)
			d.under(d.x.Sub(d.y), d.Last())
		},
		"a message that is sent twice": func(d *draft) {
			d.pass(d.Const(1), 1)
			d.pass(d.Const(1), 1)
		},
	})
}

func TestGuardsThatAnotherConstraintMakesZero(t *testing.T) {
	write := func(forced, guard func(*draft) air.Expr) func(*draft) {
		return func(d *draft) {
			d.under(forced(d), d.First())
			d.under(d.x, guard(d), d.First())
		}
	}
	flag := func(d *draft) air.Expr { return d.a }
	complement := func(d *draft) air.Expr { return d.a.Not() }
	isOne := func(d *draft) air.Expr { return d.a.SubConst(1) }
	counted := func(write func(*draft)) func(*draft) {
		return func(d *draft) {
			d.under(d.Next(4).Sub(d.a).SubConst(1), d.Transition())
			write(d)
		}
	}
	expectAdvice(t, lint.NoRow, cases{"zero": counted(write(flag, flag)), "one": counted(write(isOne, complement))})
	expectAdvice(t, "", cases{"the opposite value": counted(write(isOne, flag))})
}

func TestPaddingThatIsAnEntry(t *testing.T) {
	for name, c := range map[string]struct {
		pairs []uint64
		want  lint.Code
	}{
		"powers of two":         {[]uint64{0, 1, 1, 2, 2, 4, 0, 0}, lint.PaddingEntry},
		"squares":               {[]uint64{0, 0, 1, 1, 2, 4, 0, 0}, ""},
		"inverses":              {[]uint64{1, 1, 2, 3, 3, 2, 0, 0}, ""},
		"a relation":            {[]uint64{1, 1, 1, 0, 0, 1, 0, 0}, ""},
		"padding with an entry": {[]uint64{0, 1, 1, 2, 2, 4, 0, 1}, ""},
	} {
		b := air.NewBuilder(f, "t", 3, 0)
		var values []field.Elem
		for _, v := range c.pairs {
			values = append(values, f.FromUint(v))
		}
		b.SetPreprocessed(2, values)
		b.Provide("pairs", b.Main(0), b.Prep(0), b.Prep(1))
		b.Lookup("pairs", b.Const(1), b.Main(1), b.Main(2))
		if got := adviceOf(&air.Circuit{Field: f, Tables: []air.Table{b.Table()}}); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestAdviceHandlesWideSumsOrSaysSo(t *testing.T) {
	for name, c := range map[string]struct {
		term func(limb air.Expr) air.Expr
		want lint.Code
	}{
		"limbs":   {func(limb air.Expr) air.Expr { return limb.Scale(3) }, lint.AlwaysSatisfiable},
		"squares": {air.Expr.Square, lint.NotChecked},
	} {
		const width = 10000
		b := air.NewBuilder(f, "t", width, 1)
		sum := b.Const(0)
		for i := range width {
			sum = sum.Add(c.term(b.Main(i)))
		}
		b.AssertEqual(sum, b.Public(0))
		if got := adviceOf(&air.Circuit{Field: f, Tables: []air.Table{b.Table()}}); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
