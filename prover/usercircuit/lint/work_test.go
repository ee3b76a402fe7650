package lint

import (
	"math/bits"
	"slices"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// workOn returns the findings of a table, and the steps that they have taken for each node. Sixteen preprocessed values count as a node.
func workOn(b *air.Builder) (findings []Finding, steps int64) {
	c := &air.Circuit{Field: field.BabyBear, Tables: []air.Table{b.Table()}}
	r := &reporter{circuit: c, author: Author{WantsAll: true}, groups: map[group]int{}}
	work, definition := &budget{left: sharedWork}, &c.Tables[0]
	t := newTable(c, 0, field.Bytes(definition.Prep), nil, work)
	t.check(r)
	checkBuses(r, []*table{t}, &Options{}, work)
	return r.finish().Findings, (work.spent + work.reserve.spent) / int64(len(definition.Nodes)+len(definition.Prep)/16)
}

// expectLinearWork checks that a table has one finding at each size, and that 16 times the size at most doubles
// the steps for each node. That allows for a logarithm.
func expectLinearWork(t *testing.T, name string, want Code, size int, build func(size int) *air.Builder) {
	t.Helper()
	var steps []int64
	for _, size := range []int{size, 16 * size} {
		findings, work := workOn(build(size))
		if len(findings) != 1 || findings[0].Code != want || len(findings[0].Indexes) != 1 {
			t.Errorf("%s, size %d: the findings are %.300v", name, size, findings)
		}
		steps = append(steps, work)
	}
	if steps[1] > 2*steps[0] {
		t.Errorf("%s: the steps for each node rise from %d to %d", name, steps[0], steps[1])
	}
}

// oneHotRows selects each row with two groups of one-hot columns.
func oneHotRows(b *air.Builder, height int) (selected func(row int) air.Expr, never air.Expr) {
	side := 1 << (bits.Len(uint(height)) / 2)
	values := make([]field.Elem, height*2*side)
	for row := range height {
		values[row*2*side+row/side] = field.BabyBear.One()
		values[row*2*side+side+row%side] = field.BabyBear.One()
	}
	b.SetPreprocessed(2*side, values)
	return func(row int) air.Expr { return b.Prep(row / side).Mul(b.Prep(side + row%side)) }, b.Prep(0).Mul(b.Prep(1))
}

// binaryRows selects each row with the bits of its number.
func binaryRows(b *air.Builder, height int) (selected func(row int) air.Expr, never air.Expr) {
	width := bits.Len(uint(height - 1))
	var values []field.Elem
	for row := range height {
		for i := range width {
			values = append(values, field.BabyBear.FromUint(uint64(row>>i&1)))
		}
	}
	b.SetPreprocessed(width, values)
	selected = func(row int) air.Expr {
		product := b.Const(1)
		for i := range width {
			product = product.Mul([]air.Expr{b.Prep(i).Not(), b.Prep(i)}[row>>i&1])
		}
		return product
	}
	return selected, selected(0).Mul(selected(1))
}

func TestPublicValuesOnEveryRowTakeLinearWork(t *testing.T) {
	selections := map[string]func(*air.Builder, int) (func(int) air.Expr, air.Expr){"one-hot": oneHotRows, "binary": binaryRows}
	forms := map[string]func(b *air.Builder, selected []air.Expr){
		"a constraint for each": func(b *air.Builder, selected []air.Expr) {
			for row, guard := range selected {
				b.AssertZero(guard.Mul(b.Main(row % 2).Sub(b.Public(row))))
			}
		},
		"under a flag": func(b *air.Builder, selected []air.Expr) {
			b.AssertBool(b.Main(1))
			for row, guard := range selected {
				b.AssertZero(b.Main(1).Mul(guard).Mul(b.Main(0).Sub(b.Public(row))))
			}
		},
		"a message for each": func(b *air.Builder, selected []air.Expr) {
			b.AssertBool(b.Main(1))
			b.Receive("wire", b.Const(1), 1, b.Main(0))
			for row, guard := range selected {
				b.Send("wire", []air.Expr{guard, b.Main(1).Mul(guard)}[row%2], 1, b.Public(row))
			}
		},
		"one sum": func(b *air.Builder, selected []air.Expr) {
			rest := b.Main(0).Add(b.Main(1))
			for row, guard := range slices.Backward(selected) {
				rest = rest.Sub(guard.Mul(b.Public(row)))
			}
			b.AssertZero(rest)
		},
	}
	for selection, selectRows := range selections {
		for form, compare := range forms {
			expectLinearWork(t, selection+", "+form, NoRow, 256, func(height int) *air.Builder {
				b := air.NewBuilder(field.BabyBear, "stream", 2, height)
				selector, never := selectRows(b, height)
				selected := make([]air.Expr, height)
				for row := range selected {
					selected[row] = selector(row)
				}
				compare(b, selected)
				b.AssertZero(never.Mul(b.Main(1).Sub(b.Main(0))))
				return b
			})
		}
	}
}

func TestRuleForAnUncheckedTableAllowsNoOtherFinding(t *testing.T) {
	const height = 4096
	b := air.NewBuilder(field.BabyBear, "stream", 2, height+1)
	selected, never := oneHotRows(b, height)
	for row := range height {
		b.AssertZero(selected(row).Mul(b.Main(0).Sub(b.Public(row))))
	}
	b.AssertZero(never.Mul(b.Main(1).Sub(b.Public(height))))
	rule := Rule{Code: NotChecked, Table: 0, Index: -1}
	c := &air.Circuit{Field: field.BabyBear, Tables: []air.Table{b.Table()}}
	if findings := Check(c, Options{Author: Author{Allows: rule.Matches, WantsAll: true}}).Findings; len(findings) != 3 {
		t.Errorf("the findings are %v", findings)
	}
}

func TestWideSumsTakeLinearWork(t *testing.T) {
	expectLinearWork(t, "a flag that is no bit", UnboundedCount, 250, func(width int) *air.Builder {
		b := air.NewBuilder(field.BabyBear, "decoder", width+1, 0)
		sum := b.Main(1)
		for i := 2; i <= width; i++ {
			b.AssertBool(b.Main(i))
			sum = sum.Add(b.Main(i))
		}
		b.AssertEqual(b.Main(0), sum)
		b.Send("wire", b.Main(0), 1, b.Const(1))
		b.Receive("wire", b.Const(1), 1, b.Const(1))
		return b
	})
}
