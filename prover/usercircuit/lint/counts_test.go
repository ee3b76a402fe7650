package lint_test

import (
	"fmt"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/usercircuit/lint"
)

// A definition has only the sum of the weights of a packed lookup. That sum must cover each count, whatever its sign.
func TestWeightMustCoverTheMagnitudeOfACount(t *testing.T) {
	for name, count := range map[string]func(*draft) air.Expr{
		"0 or 3":    func(d *draft) air.Expr { return d.a.Scale(3) },
		"-3 or 1":   func(d *draft) air.Expr { return d.Const(1).Sub(d.a.Scale(4)) },
		"-1 or 3":   func(d *draft) air.Expr { return d.a.Scale(4).SubConst(1) },
		"-3 to 2":   func(d *draft) air.Expr { return d.b.Scale(2).Sub(d.a.Scale(3)) },
		"-3 or 0":   func(d *draft) air.Expr { return d.a.Scale(3).Neg() },
		"always -3": func(d *draft) air.Expr { return d.Const(3).Neg() },
	} {
		for weight, want := range map[uint32]string{2: "count-above-weight", 3: ""} {
			if weight == 2 && (name == "-3 or 0" || name == "always -3") { // A packed lookup cannot tell these messages from entries.
				continue
			}
			expect(t, want, append(columnsAndPublics, lint.UnsoundLookup), cases{fmt.Sprintf("%s with the weight %d", name, weight): func(d *draft) {
				d.bits(d.a, d.b)
				d.Send("wire", count(d), weight, d.Const(1), d.x)
				d.Send("wire", d.Const(1), 1, d.Const(0), d.y)
				d.Provide("wire", d.m, d.Const(0), d.number)
			}})
		}
	}
}

// fixed returns a table whose only preprocessed column has these integers.
func fixed(values ...int64) (*air.Builder, air.Expr) {
	b := air.NewBuilder(f, "t", 1, 0)
	var column []field.Elem
	for _, v := range values {
		e := f.FromUint(uint64(max(v, -v)))
		if v < 0 {
			e = f.Neg(e)
		}
		column = append(column, e)
	}
	b.SetPreprocessed(1, column)
	return b, b.Prep(0)
}

// A memory offers a value as often as the program reads it. That needs no weight until the counts add up to half the modulus.
func TestNegativeCountsOfAPortNeedNoWeight(t *testing.T) {
	fifth := int64(f.Modulus() / 5)
	for _, c := range []struct {
		values []int64
		row    string // of the finding
	}{
		{[]int64{1, -50, 0, 1}, ""},
		{[]int64{1, -fifth, -fifth, 1}, ""},
		{[]int64{1, -fifth, -fifth - 1, -fifth}, "row 2"},
		{[]int64{1, 2, -50, 1}, "row 1"},
	} {
		b, count := fixed(c.values...)
		b.Send("cell", count, 1, b.Main(0))
		circuit := &air.Circuit{Field: f, Tables: []air.Table{b.Table()}}
		findings := lint.Check(circuit, lint.Options{Author: ignoring(lint.UnsoundLookup)}).Findings
		if c.row == "" && len(findings) == 0 {
			continue
		}
		if c.row == "" || len(findings) != 1 || findings[0].Code != lint.CountAboveWeight || !strings.Contains(findings[0].Example, c.row) {
			t.Errorf("%d: the findings are %v", c.values, findings)
		}
	}
}

func TestNegativeCountsThatAreNoPortNeedAWeight(t *testing.T) {
	minusTwo := uint64(f.Modulus()) - 2
	for name, count := range map[string]func(*draft) air.Expr{
		"a negated column": func(d *draft) air.Expr { return d.active.Scale(2).Neg() },
		"a bit":            func(d *draft) air.Expr { return d.a.Scale(minusTwo) },
	} {
		d := newDraft()
		d.bits(d.a)
		d.Send("wire", d.active, 1, d.y)
		d.Send("wire", count(d), 1, d.x)
		if report := lint.Check(d.circuit(), lint.Options{Author: ignoring(lint.UnreadColumn, lint.UnreadPublic, lint.UnsoundLookup)}); codesOf(report) != "count-above-weight" {
			t.Errorf("%s: %v", name, report)
		}
	}
}

func TestPackedLookupsOfOneTableKeepTheirOwnWeights(t *testing.T) {
	for weight, want := range map[uint32]string{2: "count-above-weight", 3: ""} {
		expect(t, want, append(columnsAndPublics, lint.UnsoundLookup), cases{fmt.Sprint("the weight ", weight): func(d *draft) {
			d.bits(d.a)
			d.ask(d.Const(1), 50)
			d.Send("wire", d.active, 1, d.y)
			d.Send("wire", d.a.Scale(3), weight, d.x)
			d.Provide("wire", d.m, d.number)
		}})
	}
}

func TestFlagsOfAnExclusiveLookupMustNotAddUpToMinusOne(t *testing.T) {
	d := newDraft()
	d.bits(d.a, d.b)
	d.ask(d.Const(1), 1)
	d.Local(air.LocalTuple{Fields: []air.Expr{d.y, d.a}, Count: d.Const(1), Weight: 1}, air.LocalTuple{Fields: []air.Expr{d.z, d.b.Neg()}, Count: d.Const(1), Weight: 1})
	c := d.circuit()
	l := &c.Tables[0].Lookups[2]
	l.Kind, l.Bus = air.Exclusive, "table"
	for i, tuple := range l.Tuples {
		l.Tuples[i].Fields, l.Tuples[i].Flag = tuple.Fields[:1], tuple.Fields[1]
	}
	if report := lint.Check(c, lint.Options{}); !strings.Contains(codesOf(report), "overlapping-branches") {
		t.Errorf("the report is %v", report)
	}
}
