package lint_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/usercircuit/lint"
)

// term is an expression with its value in integers, for a row and for the bits of four columns.
type term struct {
	air.Expr
	value func(row, bits int) int
}

// randomFactor returns one of the four bits or a fixed column, or the opposite.
func (d *draft) randomFactor(random *rand.Rand, fixed bool) term {
	column := random.IntN(4)
	f := term{d.Main(10 + column), func(_, bits int) int { return bits >> column & 1 }}
	if fixed {
		on := []func(int) bool{func(r int) bool { return r < 200 }, func(r int) bool { return r == 0 }, func(r int) bool { return r == 131 }}[column%3]
		f = term{[]air.Expr{d.active, d.start, d.lonely}[column%3], func(row, _ int) int { return map[bool]int{true: 1}[on(row)] }}
	}
	if random.IntN(3) == 0 {
		return term{f.Not(), func(row, bits int) int { return 1 - f.value(row, bits) }}
	}
	return f
}

func (a term) times(b term) term {
	return term{a.Mul(b.Expr), func(row, bits int) int { return a.value(row, bits) * b.value(row, bits) }}
}

// plus adds a multiple of another term.
func (a term) plus(scale int, b term) term {
	sum := a.Add(b.Scale(uint64(max(scale, -scale))))
	if scale < 0 {
		sum = a.Sub(b.Scale(uint64(-scale)))
	}
	return term{sum, func(row, bits int) int { return a.value(row, bits) + scale*b.value(row, bits) }}
}

// A random count is a signed sum of bits, and a random constraint excludes some of their values on some rows. The test finds
// the largest magnitude by enumeration. The check must accept exactly that weight.
func TestRandomCountsNeedExactlyTheirLargestMagnitude(t *testing.T) {
	random, judged := rand.New(rand.NewPCG(1, 2)), 0
	for trial := range 150 {
		d := newDraft()
		d.flags(4)
		excluded := d.randomFactor(random, false).times(d.randomFactor(random, false))
		if trial%2 == 0 {
			excluded = d.randomFactor(random, true).times(excluded)
		}
		d.AssertZero(excluded.Expr)
		count := term{d.Const(0), func(int, int) int { return 0 }}
		for range 2 + random.IntN(3) {
			summand := d.randomFactor(random, false)
			if random.IntN(3) == 0 {
				summand = d.randomFactor(random, true).times(summand)
			}
			count = count.plus([]int{-7, -2, -1, 1, 2, 5}[random.IntN(6)], summand)
		}
		largest := 0
		for _, row := range []int{0, 1, 131, 200} {
			for bits := range 16 {
				if excluded.value(row, bits) == 0 {
					largest = max(largest, count.value(row, bits), -count.value(row, bits))
				}
			}
		}
		if largest < 2 {
			continue
		}
		if trial%3 == 0 { // A column stands for the sum.
			d.AssertEqual(d.m, count.Expr)
			count.Expr = d.m
		}
		d.pass(count.Expr, 1)
		circuit := d.circuit()
		for weight, want := range map[int]string{largest - 1: "count-above-weight", largest: ""} {
			circuit.Tables[0].Lookups[0].Tuples[0].Weight = uint32(weight)
			author := ignoring(lint.UnreadColumn, lint.UnreadPublic, lint.UnsoundLookup, lint.OneSidedBus, lint.NoRow)
			if report := lint.Check(circuit, lint.Options{Author: author}); codesOf(report) != want || len(report.Unchecked) > 0 {
				t.Errorf("trial %d has the magnitude %d and the weight %d: %v", trial, largest, weight, report)
			}
		}
		judged++
	}
	if judged < 100 {
		t.Errorf("only %d counts need a weight", judged)
	}
}

// The search visits one row of each kind. Here, the constraint on the count is missing on one row, and all rows may differ.
func TestCountThatIsFreeOnAnySingleRowIsFound(t *testing.T) {
	const height = 512
	for variant := range 4 {
		distinct, next := variant&1 != 0, variant&2 != 0
		for _, gap := range []int{-1, 0, 1, 2, 3, 4, 5, 100, 257, 258, 259, 260, 261, height - 5, height - 4, height - 3, height - 2, height - 1} {
			guard := make([]field.Elem, height)
			for row := range guard {
				if row != gap {
					guard[row] = f.FromUint(uint64(1 + map[bool]int{true: row}[distinct]))
				}
			}
			b := air.NewBuilder(f, "t", 3, 0)
			b.SetPreprocessed(1, guard)
			constrained := b.Main(0)
			if next {
				constrained = b.Next(0)
			}
			b.AssertZero(b.Prep(0).Mul(bit(constrained)))
			b.Send("wire", b.Main(0), 1, b.Main(1))
			b.Receive("wire", b.Const(1), 1, b.Main(2))
			want := map[bool]string{true: "unbounded-count"}[gap >= 0]
			if report := lint.Check(&air.Circuit{Field: f, Tables: []air.Table{b.Table()}}, lint.Options{}); codesOf(report) != want {
				t.Errorf("row %d, distinct values: %t, next row: %t: want %q, got %v", gap, distinct, next, want, report)
			}
		}
	}
}

// The scan examines 64 rows at a time, and the last row is followed by the first.
func TestGuardThatIsOnForAnySingleRowApplies(t *testing.T) {
	for _, height := range []int{2, 8, 64, 128} {
		for row := range height {
			for _, second := range []int{row, (row + 1) % height} {
				guards := make([]field.Elem, 2*height)
				guards[2*row], guards[2*second+1] = f.One(), f.One()
				b := air.NewBuilder(f, "t", 1, 0)
				b.SetPreprocessed(2, guards)
				b.AssertZero(b.Transition().Mul(b.Prep(0)).Mul(b.PrepNext(1)).Mul(b.Main(0)))
				want := map[bool]string{true: "no-row"}[second == row || row == height-1]
				if report := lint.Check(&air.Circuit{Field: f, Tables: []air.Table{b.Table()}}, lint.Options{}); codesOf(report) != want {
					t.Errorf("rows %d and %d of %d: want %q, got %v", row, second, height, want, report)
				}
			}
		}
	}
}

func TestEveryFormOfABitIsUnderstood(t *testing.T) {
	for name, form := range map[string]func(air.Expr) air.Expr{
		"(1 - x)·x": bit,
		"x² - x":    func(e air.Expr) air.Expr { return e.Square().Sub(e) },
		"x - x²":    func(e air.Expr) air.Expr { return e.Sub(e.Square()) },
		"-x·(1-x)":  func(e air.Expr) air.Expr { return bit(e).Neg() },
		"5·x·(1-x)": func(e air.Expr) air.Expr { return bit(e).Scale(5) },
	} {
		expect(t, "no-row unread-public", columns, cases{name: func(d *draft) { d.AssertZero(form(d.a)); d.claim(d.a, d.a.Not()) }})
	}
}

func TestCountsThatNeedALongerSearch(t *testing.T) {
	expect(t, "count-above-weight", append(columnsAndPublics, lint.UnsoundLookup), cases{
		"a root that needs a division": func(d *draft) { d.under(d.m.Scale(3).SubConst(21), bit(d.m)); d.ask(d.m, 2) },
	})
	expect(t, "", columnsAndPublics, cases{
		"a value that is carried to a check on the last row": func(d *draft) {
			d.under(d.Next(3).Sub(d.m), d.Transition())
			d.under(bit(d.m), d.Last())
			d.ask(d.m, 1)
		},
	})
}

// A table without preprocessed columns has no height, so the check must assume enough rows for its longest period.
func TestGuardLateInALongPeriodApplies(t *testing.T) {
	for on := range 33 {
		period := make([]field.Elem, 32)
		if on < len(period) {
			period[on] = f.One()
		}
		b := air.NewBuilder(f, "t", 1, 0)
		b.AssertZero(b.Transition().Mul(b.NewPeriodic()).Mul(b.Main(0)))
		report := lint.Check(&air.Circuit{Field: f, Tables: []air.Table{b.Table()}}, lint.Options{Periodic: air.Periodic{{period}}})
		if want := map[bool]string{true: "no-row"}[on == len(period)]; codesOf(report) != want {
			t.Errorf("row %d of the period: want %q, got %v", on, want, report)
		}
	}
}

// wantMagnitude checks that each count is accepted with a weight, and refused with the next smaller weight.
func wantMagnitude(t *testing.T, magnitude uint32, counts map[string]func(*draft) air.Expr) {
	t.Helper()
	for name, count := range counts {
		for weight, want := range map[uint32]string{magnitude - 1: "count-above-weight", magnitude: ""} {
			expect(t, want, append(columnsAndPublics, lint.UnsoundLookup), cases{name: func(d *draft) { d.ask(count(d), weight) }})
		}
	}
}

// Two bits exclude each other only if they have unrelated guards, and may demand different values of one column.
func TestBitsThatGuardConstraints(t *testing.T) {
	sumOf := func(constrain func(*draft)) func(*draft) air.Expr {
		return func(d *draft) air.Expr {
			d.bits(d.a, d.b)
			constrain(d)
			return d.a.Add(d.b).Scale(2)
		}
	}
	wantMagnitude(t, 4, map[string]func(*draft) air.Expr{
		"different columns": sumOf(func(d *draft) { d.under(d.y.SubConst(1), d.a); d.under(d.z.SubConst(2), d.b) }),
		"a row of zeros":    sumOf(func(d *draft) { d.under(d.y.Sub(d.z), d.a); d.under(d.y.Add(d.z), d.b) }),
		"the same guard":    sumOf(func(d *draft) { d.under(d.y.SubConst(1), d.a); d.under(d.y.Sub(d.z), d.a) }),
		"nested guards":     sumOf(func(d *draft) { d.under(d.y.SubConst(1), d.a); d.under(d.y.Sub(d.z).SubConst(1), d.a, d.b) }),
		"a conflict with a third bit": func(d *draft) air.Expr {
			d.bits(d.a, d.b, d.c)
			d.under(d.y.SubConst(1), d.a)
			d.under(d.y.SubConst(2), d.c)
			return d.a.Add(d.b).Add(d.c).Scale(2)
		},
	})
	conflicts := map[string]func(*draft) air.Expr{}
	for name, values := range map[string][2]uint64{"the first bit demands zeros": {0, 1}, "the second bit demands a zero": {1, 0}} {
		for position, column := range []int{1, 2, 7} {
			conflicts[fmt.Sprint(name, ", constraint ", position)] = sumOf(func(d *draft) {
				for _, demanded := range []int{1, 2, 7} {
					d.under(d.Main(demanded).SubConst(values[0]), d.a)
				}
				d.under(d.Main(column).SubConst(values[1]), d.b)
			})
		}
	}
	wantMagnitude(t, 2, conflicts)
}

// The search assumes that the looked-up cells of one row are bits, of which at most one is 1.
func TestCountsOfCellsThatAreLookedUp(t *testing.T) {
	lookedUp := func(count func(*draft) air.Expr) func(*draft) air.Expr {
		return func(d *draft) air.Expr {
			d.Send("table", d.Const(1), 1, d.a.Add(d.b.Scale(2)))
			d.bits(d.c)
			return count(d)
		}
	}
	wantMagnitude(t, 3, map[string]func(*draft) air.Expr{
		"the first cell":   lookedUp(func(d *draft) air.Expr { return d.a.Scale(3).Add(d.b) }),
		"the second cell":  lookedUp(func(d *draft) air.Expr { return d.a.Add(d.b.Scale(3)) }),
		"two rows":         lookedUp(func(d *draft) air.Expr { return d.a.Add(d.Next(4).Scale(2)) }),
		"a cell and a bit": lookedUp(func(d *draft) air.Expr { return d.a.Add(d.c.Scale(2)) }),
		"a bit and a cell": lookedUp(func(d *draft) air.Expr { return d.c.Add(d.a.Scale(2)) }),
	})
}

func TestCountThatIsDefinedByAMultiple(t *testing.T) {
	wantMagnitude(t, 7, map[string]func(*draft) air.Expr{"3·m = 21·a": func(d *draft) air.Expr {
		d.bits(d.a)
		d.AssertEqual(d.m.Scale(3), d.a.Scale(21))
		return d.m
	}})
}

func TestFreeCountWithTooManyNeighboursIsFound(t *testing.T) {
	expect(t, "unbounded-count", columnsAndPublics, cases{"a guard of the bits of two rows": func(d *draft) {
		for i := range 60 {
			d.bits(d.Main(10 + i))
			d.under(d.Main(10+i).Sub(d.Next(10+i)), d.m)
		}
		d.ask(d.m, 1)
	}})
}

func TestExampleHasTheCellsThatExceedTheWeight(t *testing.T) {
	d := newDraft()
	d.bits(d.a, d.b, d.c)
	d.pass(d.a.Add(d.Next(5)).Add(d.c.Not()), 2)
	report := fmt.Sprint(lint.Check(d.circuit(), lint.Options{Author: ignoring(columnsAndPublics...)}))
	if !strings.Contains(report, "column 4 is 1") || !strings.Contains(report, "column 5 of the next row is 1") || strings.Contains(report, "column 6") {
		t.Errorf("the report is %s", report)
	}
}
