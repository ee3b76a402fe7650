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

// expectBesidesUnread compares all findings but unread-column, which the spare columns of a draft have.
// The column x is public on the last row.
func expectBesidesUnread(t *testing.T, want string, tables cases) {
	t.Helper()
	for name, write := range tables {
		d := newDraftOf(300)
		d.claim(d.Last())
		write(d)
		for form, c := range map[string]*air.Circuit{"written": d.circuit(), "packed": packed(d.circuit())} {
			var codes []string
			for _, finding := range lint.Check(c, lint.Options{Author: lint.Author{WantsAll: true}}).Findings {
				if finding.Code != lint.UnreadColumn {
					codes = append(codes, string(finding.Code))
				}
			}
			if got := strings.Join(slices.Compact(codes), " "); got != want {
				t.Errorf("%s (%s): got %q, want %q", name, form, got, want)
			}
		}
	}
}

// span returns some main columns and their sum, in which each column weighs base times as much as the one before.
func (d *draft) span(first, count int, base uint64) (columns []air.Expr, sum air.Expr) {
	sum = d.Const(0)
	for i := range count {
		columns = append(columns, d.Main(first+i))
		sum = sum.Scale(base).Add(d.Main(first + count - 1 - i))
	}
	return columns, sum
}

// step gives x its value in the next row.
func (d *draft) step(next air.Expr) { d.under(d.Next(0).Sub(next), d.Transition()) }

func TestCorrectCircuitsInCommonStyles(t *testing.T) {
	expectBesidesUnread(t, "", cases{
		"a range check by bits": func(d *draft) {
			bits, sum := d.span(10, 16, 2)
			d.bits(bits...)
			d.AssertEqual(d.x, sum)
		},
		"digits of two bits": func(d *draft) {
			digits, sum := d.span(10, 8, 4)
			for _, digit := range digits {
				d.under(digit, digit.SubConst(1), digit.SubConst(2), digit.SubConst(3))
			}
			d.AssertEqual(d.x, sum)
		},
		"a range check by lookups": func(d *draft) {
			limbs, sum := d.span(10, 3, 256)
			d.checkRange(d.active, limbs...)
			d.AssertEqual(d.x, sum)
		},
		"a count of zeros": func(d *draft) {
			d.AssertEqual(d.a, d.y.Mul(d.z).Not())
			d.under(d.y, d.a)
			d.step(d.x.Add(d.a))
		},
		"a test for equality with a public value": func(d *draft) {
			d.AssertEqual(d.a, d.y.Sub(d.Public(0)).Mul(d.z).Not())
			d.under(d.y.Sub(d.Public(0)), d.a)
			d.step(d.x.Add(d.a))
		},
		"a value that is not the public one": func(d *draft) { d.AssertEqual(d.x.Sub(d.Public(0)).Mul(d.z), d.Const(1)) },
		"a division by an inverse": func(d *draft) {
			d.AssertEqual(d.y.Mul(d.z), d.Const(1))
			d.step(d.x.Mul(d.z))
		},
		"an adder with carries": func(d *draft) {
			d.AssertEqual(d.x.Add(d.y), d.z.Add(d.a.Scale(256)))
			d.AssertEqual(d.Main(10).Add(d.Main(11)).Add(d.a), d.Main(12).Add(d.b.Scale(256)))
			d.bits(d.a, d.b)
			d.checkRange(d.Const(1), d.x, d.y, d.z, d.Main(10), d.Main(11), d.Main(12))
		},
		"a sorted memory": func(d *draft) {
			d.Send("memory", d.Const(1), 1, d.y, d.number, d.x)
			d.Receive("memory", d.Const(1), 1, d.a, d.b, d.c)
			d.bits(d.m)
			d.under(d.Next(4).Sub(d.a), d.Transition(), d.m)
			d.under(d.Next(6).Sub(d.c), d.Transition(), d.m)
			gap := d.m.Mul(d.Next(5).Sub(d.b)).Add(d.m.Not().Mul(d.Next(4).Sub(d.a)))
			d.under(d.z.Sub(gap.SubConst(1)), d.Transition())
			d.checkRange(d.Const(1), d.z)
		},
		"a memory with timestamps": func(d *draft) {
			d.Receive("memory", d.active, 1, d.y, d.a, d.b)
			d.Send("memory", d.active, 1, d.y, d.number, d.x)
			d.checkRange(d.active, d.number.Sub(d.a).SubConst(1))
		},
		"a one-hot decoder": func(d *draft) {
			flags, sum := d.span(100, 90, 1)
			d.bits(flags...)
			d.AssertEqual(sum, d.Const(1))
			chosen := d.Const(0)
			for i, flag := range flags {
				chosen = chosen.Add(flag.Scale(uint64(i*i + 3)))
			}
			d.step(d.x.Add(chosen))
		},
		"padding": func(d *draft) {
			d.bits(d.a)
			d.under(d.a.Not(), d.First())
			d.under(d.Next(4), d.Transition(), d.a.Not())
			d.step(d.x.Add(d.a.Mul(d.y)))
			d.checkRange(d.a, d.y)
		},
		"a private input of a hash":        func(d *draft) { d.step(d.x.Add(d.y).Square().Mul(d.x.Add(d.y))) },
		"a private input of a linear step": func(d *draft) { d.step(d.x.Square().Mul(d.x).Add(d.y)) },
		"a private input of a fingerprint": func(d *draft) { d.step(d.x.Mul(d.Public(0)).Add(d.y)) },
		"a sum that includes its own row":  func(d *draft) { d.step(d.x.Add(d.Next(1))) },
		"a sum with fixed weights":         func(d *draft) { d.step(d.x.Add(d.number.Mul(d.y))) },
		"a running product":                func(d *draft) { d.step(d.x.Mul(d.y)) },
		"a private input of a sponge": func(d *draft) {
			d.AssertEqual(d.z, d.x.Add(d.y))
			d.step(d.z.Square().Mul(d.z))
		},
		"a Merkle path": func(d *draft) {
			d.bits(d.a)
			d.AssertEqual(d.b, d.x.Add(d.a.Mul(d.y.Sub(d.x))))
			d.AssertEqual(d.c, d.y.Add(d.a.Mul(d.x.Sub(d.y))))
			d.step(d.b.Square().Mul(d.b).Add(d.c.Square()))
		},
		"a machine with a fixed program": func(d *draft) {
			d.under(d.y.Add(d.z).Sub(d.x), d.active)
			d.under(d.y.Mul(d.z).Sub(d.x), d.padding)
			d.Receive("wire", d.Const(1), 1, d.number.Scale(2), d.y)
			d.Receive("wire", d.Const(1), 1, d.number.Scale(3), d.z)
			d.Send("wire", d.Const(2), 2, d.number, d.x)
		},
		"a wide count with its weight": func(d *draft) {
			flags, sum := d.span(100, 70, 1)
			d.bits(flags...)
			d.under(d.y.Sub(d.z), sum)
			d.ask(sum, 70)
		},
	})
}

// Only the entries on the other side of the bus show that these flags exclude each other.
func TestWideCountOfItsOwnFieldsDoesNotFailTheCheck(t *testing.T) {
	expectBesidesUnread(t, "count-above-weight", cases{
		"flags that a program's table restricts": func(d *draft) {
			flags, sum := d.span(100, 70, 1)
			d.bits(flags...)
			d.Send("program", sum, 1, flags...)
			entry := slices.Repeat([]air.Expr{d.Const(0)}, len(flags))
			entry[0], entry[1] = d.active, d.padding
			d.Provide("program", d.m, entry...)
		},
	})
}

func TestOtherFormsOfAuditedMistakes(t *testing.T) {
	expectBesidesUnread(t, "always-satisfiable", cases{
		"a high bit": func(d *draft) {
			bits, sum := d.span(10, 16, 2)
			d.bits(bits[:15]...)
			d.AssertEqual(d.x, sum)
		},
		"a low bit": func(d *draft) {
			bits, sum := d.span(10, 16, 2)
			d.bits(bits[1:]...)
			d.AssertEqual(d.x, sum)
		},
		"the carry of a counter": func(d *draft) { d.step(d.x.AddConst(1).Sub(d.a.Scale(256))) },
		"a remainder": func(d *draft) {
			d.AssertEqual(d.x, d.y.Scale(10).Add(d.z))
			d.checkRange(d.Const(1), d.y)
		},
		"the gap of a comparison": func(d *draft) {
			d.AssertEqual(d.z, d.x.Add(d.y))
			d.step(d.z.Mul(d.x))
		},
		"a borrow on the left": func(d *draft) {
			d.AssertEqual(d.x.Add(d.a.Scale(256)), d.y.Add(d.z))
			d.checkRange(d.Const(1), d.y, d.z)
		},
	})
	expectBesidesUnread(t, "duplicate-constraint", cases{
		"a bit check in another form": func(d *draft) {
			d.bits(d.a)
			d.AssertEqual(d.a.Square(), d.a)
			d.AssertEqual(d.x, d.a.Add(d.b.Scale(2)))
			d.step(d.b)
		},
	})
	expectBesidesUnread(t, "optional-lookup", cases{
		"a flag on active rows": func(d *draft) {
			d.bits(d.a)
			d.checkRange(d.a.Mul(d.active), d.x)
		},
	})
	expectBesidesUnread(t, "unconstrained-field", cases{
		"a table of squares": func(d *draft) {
			d.Lookup("square", d.active, d.y, d.x)
			d.Provide("square", d.m, d.number, d.z)
		},
	})
}

// The search hashes the columns of the guarded constraints modulo 64.
func TestFlagsThatGuardDistantColumnsDoNotExcludeEachOther(t *testing.T) {
	guarding := func(column int) cases {
		return cases{"two flags": func(d *draft) {
			d.bits(d.a, d.b)
			d.under(d.Main(10).SubConst(5), d.a)
			d.under(d.Main(column).SubConst(2), d.b)
			d.step(d.Main(10).Mul(d.Main(column)))
			d.ask(d.a.Add(d.b), 1)
		}}
	}
	expectBesidesUnread(t, "", guarding(10))
	expectBesidesUnread(t, "count-above-weight", guarding(11))
	expectBesidesUnread(t, "count-above-weight", guarding(74))
}

func TestCountThatIsZeroOnManyKindsOfRowIsNotSkippedInSilence(t *testing.T) {
	b := air.NewBuilder(f, "t", 2, 0)
	values := make([]field.Elem, 1024)
	for row := range values {
		values[row] = f.FromUint(uint64(row + 1))
	}
	b.SetPreprocessed(1, values)
	b.AssertZero(b.Main(0).Mul(b.Prep(0)))
	b.Send("wire", b.Main(0), 1, b.Main(1))
	b.Receive("wire", b.Const(1), 1, b.Prep(0))
	if got := rowCodes(&air.Circuit{Field: f, Tables: []air.Table{b.Table()}}); got != "not-checked" {
		t.Errorf("the findings are %q", got)
	}
}

// With quadratic work, these tables reach the limit of the search for free columns.
func TestAdviceCoversWideSumsAndManyPublicValues(t *testing.T) {
	const width = 4800
	flags, products := air.NewBuilder(f, "flags", 1+width, width), air.NewBuilder(f, "products", 1+2*width, 0)
	flagSum, productSum := flags.Const(0), products.Main(0)
	for i := range width {
		flag := flags.Main(1 + i)
		flags.AssertBool(flag)
		flags.AssertZero(flag.Mul(flags.Main(0).Sub(flags.Public(i))))
		flagSum = flagSum.Add(flag)
		productSum = productSum.Add(products.Main(1 + i).Mul(products.Main(1 + width + i)))
	}
	flags.AssertEqual(flagSum, flags.Const(1))
	products.AssertZero(products.Transition().Mul(products.Next(0).Sub(productSum)))
	if got := adviceOf(&air.Circuit{Field: f, Tables: []air.Table{flags.Table(), products.Table()}}); got != "" {
		t.Errorf("the advice is %q", got)
	}
}
