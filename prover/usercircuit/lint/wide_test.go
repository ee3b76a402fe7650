//width:both

package lint_test

import (
	"fmt"
	"slices"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/usercircuit/lint"
)

// decoder is a table with many flags, which have no constraints yet.
type decoder struct {
	*draft
	flag []air.Expr
	sum  air.Expr
}

func newDecoder(width int) *decoder {
	d := &decoder{draft: newDraftOf(80 + 2*width)}
	d.sum = d.Const(0)
	for i := range width {
		d.flag = append(d.flag, d.Main(80+i))
		d.sum = d.sum.Add(d.flag[i])
	}
	return d
}

// bitsBut asserts that all flags but one are bits.
func (d *decoder) bitsBut(missing int) {
	d.bits(slices.Delete(slices.Clone(d.flag), missing, missing+1)...)
}

func (d *decoder) operand(i int) air.Expr { return d.Main(80 + len(d.flag) + i) }

func (d *decoder) opcode() air.Expr {
	opcode := d.Const(0)
	for i, flag := range d.flag {
		opcode = opcode.Add(flag.Scale(uint64(i + 1)))
	}
	return opcode
}

// rowCodes returns the codes of the findings about counts and guards.
func rowCodes(c *air.Circuit) string {
	relevant := []lint.Code{
		lint.NoRow, lint.UnboundedCount, lint.CountAboveWeight, lint.CancelledLookup, lint.OverlappingBranches, lint.NotChecked,
	}
	report := lint.Check(c, lint.Options{Author: lint.Author{WantsAll: true}})
	report.Findings = slices.DeleteFunc(report.Findings, func(f lint.Finding) bool { return !slices.Contains(relevant, f.Code) })
	return codesOf(report)
}

func expectWide(t *testing.T, want string, widths []int, tables map[string]func(*decoder)) {
	t.Helper()
	for name, write := range tables {
		for _, width := range widths {
			d := newDecoder(width)
			write(d)
			for form, c := range map[string]*air.Circuit{"written": d.circuit(), "packed": packed(d.circuit())} {
				if got := rowCodes(c); got != want {
					t.Errorf("%s with %d flags (%s): want %q, got %q", name, width, form, want, got)
				}
			}
		}
	}
}

var (
	allWidths  = []int{9, 40, 64, 65, 97, 200, 700}
	wideWidths = []int{65, 700}
)

func TestMistakesAreFoundInSumsOfAnyWidth(t *testing.T) {
	expectWide(t, "unbounded-count", allWidths, map[string]func(*decoder){
		"the first flag is no bit": func(d *decoder) { d.bitsBut(0); d.under(d.sum.Not(), d.First()); d.ask(d.sum, 1) },
		"a middle flag is no bit":  func(d *decoder) { d.bitsBut(len(d.flag) / 2); d.ask(d.sum, 1) },
		"a column is the sum":      func(d *decoder) { d.bitsBut(3); d.AssertEqual(d.m, d.sum); d.ask(d.m, 1) },
		"only the sum is a bit":    func(d *decoder) { d.bits(d.sum); d.ask(d.flag[2], 1) },
		"only the sum is one":      func(d *decoder) { d.AssertZero(d.sum.Not()); d.ask(d.flag[2], 1) },
		"the sum under a guard":    func(d *decoder) { d.bitsBut(5); d.bits(d.a); d.ask(d.a.Mul(d.sum), 1) },
	})
	expectWide(t, "count-above-weight", allWidths, map[string]func(*decoder){
		"flags do not exclude each other": func(d *decoder) { d.bits(d.flag...); d.ask(d.sum, 1) },
		"a column is their sum":           func(d *decoder) { d.bits(d.flag...); d.AssertEqual(d.m, d.sum); d.ask(d.m, 1) },
		"the weight is one short":         func(d *decoder) { d.bits(d.flag...); d.ask(d.sum, uint32(len(d.flag)-1)) },
		"a flag is the rest of one":       func(d *decoder) { d.bitsBut(0); d.AssertZero(d.sum.Not()); d.ask(d.flag[0], 1) },
		"a flag is not in the group":      func(d *decoder) { d.bits(d.flag...); d.bits(d.sum, d.a); d.ask(d.sum.Add(d.a), 1) },
		"a flag counts twice":             func(d *decoder) { d.bits(d.flag...); d.bits(d.sum); d.ask(d.sum.Add(d.flag[4]), 1) },
	})
}

func TestCorrectSumsOfAnyWidthHaveNoFinding(t *testing.T) {
	expectWide(t, "", allWidths, map[string]func(*decoder){
		"the sum is a bit":    func(d *decoder) { d.bits(d.flag...); d.bits(d.sum); d.ask(d.sum, 1) },
		"the sum is one":      func(d *decoder) { d.bits(d.flag...); d.AssertZero(d.sum.Not()); d.ask(d.flag[1].Add(d.flag[7]), 1) },
		"a bit is the sum":    func(d *decoder) { d.bits(d.flag...); d.bits(d.a); d.AssertEqual(d.a, d.sum); d.ask(d.sum, 1) },
		"a column is the sum": func(d *decoder) { d.bits(d.flag...); d.bits(d.sum); d.AssertEqual(d.m, d.sum); d.ask(d.m, 1) },
		"a weight for all":    func(d *decoder) { d.bits(d.flag...); d.ask(d.sum, uint32(len(d.flag))) },
		"the sum is fixed":    func(d *decoder) { d.bits(d.flag...); d.AssertEqual(d.sum, d.active); d.ask(d.sum, 1) },
		"an entry's count":    func(d *decoder) { d.ask(d.Const(1), 1); d.Provide("table", d.sum, d.y) },
		"flags of a program":  func(d *decoder) { d.Send("table", d.Const(1), 1, d.opcode()); d.ask(d.sum, 1) },
		"an opcode selects the flag": func(d *decoder) {
			d.bits(d.flag...)
			for i, flag := range d.flag {
				d.under(d.y.SubConst(uint64(i+2)), flag)
			}
			d.ask(d.sum, 1)
		},
		"a machine": func(d *decoder) {
			d.bits(d.flag...)
			d.bits(d.sum)
			d.AssertEqual(d.y, d.opcode())
			for i, flag := range d.flag {
				d.under(d.z.Sub(d.operand(i)), flag)
			}
			d.under(d.Next(7).Sub(d.Main(7)).Sub(d.sum), d.Transition())
			d.claim(d.sum, d.Last())
			d.ask(d.sum.Sub(d.flag[0]), 1)
		},
	})
}

// An argument over many rows or through other constraints may refute such an example.
func TestWideExampleThatRestsOnAssumptionsIsAFinding(t *testing.T) {
	expectWide(t, "unbounded-count", wideWidths, map[string]func(*decoder){
		"the flag guards a constraint": func(d *decoder) { d.bitsBut(0); d.under(d.y.Sub(d.z), d.flag[0]); d.ask(d.sum, 1) },
	})
}

func TestLimitsOfTheSearchesAreFindings(t *testing.T) {
	expectWide(t, "not-checked", wideWidths, map[string]func(*decoder){
		"a wide guard that is never on": func(d *decoder) { d.bits(d.flag...); d.under(d.sum, d.Last()); d.claim(d.sum, d.Last()) },
		"a wide count that is always 0": func(d *decoder) { d.bits(d.flag...); d.bits(d.sum); d.ask(bit(d.sum), 1) },
		"a product of many factors": func(d *decoder) {
			product := d.x.Sub(d.y)
			for i := range 200 {
				product = product.Scale(uint64(i + 2))
			}
			d.AssertZero(product)
		},
	})
	expectWide(t, "not-checked", []int{30, 130}, map[string]func(*decoder){
		"each flag has its own role": func(d *decoder) {
			d.bits(d.flag...)
			prefix := d.Const(0)
			for _, flag := range d.flag {
				prefix = prefix.Add(flag)
				d.under(bit(prefix), d.Transition())
			}
			d.under(bit(d.sum), d.Last())
			d.ask(d.sum, 1)
		},
	})
}

// The count's column is also a summand among many unrelated cells, which are too many for one search.
func TestCountWithManyNeighboursIsJudgedByTheNearOnes(t *testing.T) {
	entangled := func(constrain func(*decoder)) func(*decoder) {
		return func(d *decoder) {
			constrain(d)
			sum := d.y
			for i, cell := range d.flag {
				sum = sum.Add(cell)
				d.AssertEqual(d.operand(i), sum)
			}
			d.AssertEqual(d.Next(7), d.m.Add(d.y))
			d.ask(d.m, 1)
		}
	}
	expectWide(t, "", []int{200}, map[string]func(*decoder){
		"a product of bits": entangled(func(d *decoder) { d.bits(d.a, d.b); d.AssertEqual(d.m, d.a.Mul(d.b)) }),
		"a test for zero":   entangled(func(d *decoder) { d.AssertEqual(d.m, d.y.Mul(d.z).Not()); d.under(d.m, d.y) }),
	})
	expectWide(t, "not-checked", []int{200}, map[string]func(*decoder){"no bound": entangled(func(*decoder) {})})
}

func TestBranchesOfAWideExclusiveLookup(t *testing.T) {
	for _, width := range allWidths {
		for want, excludes := range map[string]bool{"": true, "overlapping-branches": false} {
			d := newDecoder(width)
			d.bits(d.flag...)
			if excludes {
				d.bits(d.sum)
			}
			d.ask(d.Const(1), 1)
			var branches []air.LocalTuple
			for i, flag := range d.flag {
				branches = append(branches, air.LocalTuple{Fields: []air.Expr{d.operand(i), flag}, Count: d.Const(1), Weight: 1})
			}
			d.Local(branches...)
			c := d.circuit()
			l := &c.Tables[0].Lookups[2]
			l.Kind, l.Bus = air.Exclusive, "table"
			for i, tuple := range l.Tuples {
				l.Tuples[i].Fields, l.Tuples[i].Flag = tuple.Fields[:1], tuple.Fields[1]
			}
			if got := rowCodes(c); got != want {
				t.Errorf("%d branches: want %q, got %q", width, want, got)
			}
		}
	}
}

func TestLongFindingListsAllItsRanges(t *testing.T) {
	b := air.NewBuilder(f, "t", 1, 600)
	b.SetPreprocessed(1, []field.Elem{f.One(), f.One()})
	want := "0-511"
	for i := 512; i < 600; i += 2 {
		b.AssertEqual(b.Prep(0).Mul(b.Main(0)), b.Public(i))
		want += fmt.Sprint(",", i+1)
	}
	c := &air.Circuit{Field: f, Tables: []air.Table{b.Table()}}
	finding := lint.Check(c, lint.Options{}).Findings[0]
	if finding.Rule != "unread-public:0:"+want || finding.Items() != "public value 0 (556 in all: "+want+")" {
		t.Fatalf("the finding is %s, with the rule %s", finding, finding.Rule)
	}
	rules, err := lint.ParseRules("no-row," + finding.Rule + ",always-true:0")
	if err != nil || len(rules) != 3 {
		t.Fatal(rules, err)
	}
	for i := range 600 {
		if rules[1].Matches(lint.UnreadPublic, lint.Place{Index: i}) != slices.Contains(finding.Indexes, i) {
			t.Errorf("the rule is wrong about index %d", i)
		}
	}
}
