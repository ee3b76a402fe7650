package lint_test

import (
	"fmt"
	"slices"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/usercircuit/lint"
)

// A selector is not 1 on its rows, so all terms of a constraint need the same power of it.
func TestSelectorsAreNoNumbers(t *testing.T) {
	expect(t, "selector-as-number", columnsAndPublics, cases{
		"not the first row":        func(d *draft) { d.claim(d.First().Not()) },
		"not a transition":         func(d *draft) { d.claim(d.Transition().Not()) },
		"on the right":             func(d *draft) { d.AssertZero(d.x.Mul(d.Last().Not())) },
		"under a negation":         func(d *draft) { d.AssertZero(d.x.Sub(d.Last()).Neg()) },
		"two powers of an edge":    func(d *draft) { d.AssertEqual(d.First().Mul(d.x), d.First().Mul(d.First().Mul(d.y))) },
		"two powers of transition": func(d *draft) { d.AssertEqual(d.Transition().Mul(d.x), d.Transition().Mul(d.Transition().Mul(d.y))) },
		"a count":                  func(d *draft) { d.ask(d.First(), 1) },
		"a count without a weight": func(d *draft) { d.Send("wire", d.Last(), 0, d.x); d.Receive("wire", d.m, 0, d.y) },
		"a field":                  func(d *draft) { d.ask(d.Const(1), 1); d.Send("table", d.Const(1), 1, d.Last()) },
	})
	expect(t, "", columnsAndPublics, cases{
		"either edge":            func(d *draft) { d.claim(d.First().Add(d.Last())) },
		"a factor on each side":  func(d *draft) { d.AssertEqual(d.First().Mul(d.x), d.y.Mul(d.First())) },
		"transition or last row": func(d *draft) { d.AssertEqual(d.Transition().Mul(d.x), d.Last().Mul(d.y)) },
	})
}

func TestSelectorsThatExcludeEachOtherAreOneError(t *testing.T) {
	for name, write := range (cases{
		"first and last":      func(d *draft) { d.under(d.x, d.First(), d.Last()) },
		"transition and last": func(d *draft) { d.under(d.x, d.Last(), d.Transition()) },
	}) {
		d := newDraft()
		write(d)
		findings := lint.Check(d.circuit(), lint.Options{Author: ignoring(columnsAndPublics...)}).Findings
		if len(findings) != 1 || findings[0].Code != lint.NoRow || findings[0].Severity != lint.Error {
			t.Errorf("%s: the findings are %v", name, findings)
		}
	}
	b := air.NewBuilder(f, "one row", 1, 0)
	b.SetPreprocessed(1, []field.Elem{f.One()})
	b.AssertZero(b.First().Mul(b.Last()).Mul(b.Main(0).Sub(b.Prep(0))))
	if report := lint.Check(&air.Circuit{Field: f, Tables: []air.Table{b.Table()}}, lint.Options{}); len(report.Findings) > 0 {
		t.Errorf("a table of one row: %v", report)
	}
}

// Builder.If asserts that each of its conditions is a bit. Any other constraint on fixed values is a mistake.
func TestOnlyABitCheckMayReadNothingButFixedValues(t *testing.T) {
	expect(t, "", columnsAndPublics, cases{
		"x·(x - 1)": func(d *draft) { d.bits(d.active) },
		"(1 - x)·x": func(d *draft) { d.AssertZero(bit(d.active)) },
		"x² - x":    func(d *draft) { d.AssertEqual(d.active.Square(), d.active) },
	})
	expect(t, "always-true", columnsAndPublics, cases{
		"two columns":         func(d *draft) { d.under(d.active, d.padding) },
		"another complement":  func(d *draft) { d.under(d.lonely, d.active.Not()) },
		"another difference":  func(d *draft) { d.under(d.lonely, d.active.SubConst(1)) },
		"no one on the left":  func(d *draft) { d.under(d.lonely, d.active.Sub(d.lonely)) },
		"no one on the right": func(d *draft) { d.under(d.lonely, d.lonely.Sub(d.active)) },
		"no square":           func(d *draft) { d.AssertEqual(d.lonely.Mul(d.active), d.lonely) },
	})
}

func TestFindingsAreGroupedByLineAndOrderedByTable(t *testing.T) {
	first, second := newDraft(), newDraft()
	for _, count := range []uint64{2, 3, 4} {
		first.Send("wire", first.Const(count), 1, first.x)
	}
	second.Receive("wire", second.Const(1), 1, second.x)
	second.AssertEqual(second.x, second.x)
	author := ignoring(lint.UnreadColumn, lint.UnreadPublic, lint.UnsoundLookup)
	author.Line = func(at lint.Place) string { return fmt.Sprint("main.go:", at.Index%2) }
	var got []string
	for _, finding := range lint.Check(circuitOf(first, second), lint.Options{Author: author}).Findings {
		got = append(got, fmt.Sprint(finding.Table, finding.Indexes, finding.Line))
	}
	if want := []string{"0 [0 2]main.go:0", "0 [1]main.go:1", "1 [0]main.go:0"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRuleForIndexZeroCoversNoOtherIndex(t *testing.T) {
	if (lint.Rule{Code: lint.NoRow}).Matches(lint.NoRow, lint.Place{Index: 1}) {
		t.Error("the rule hides a finding at index 1")
	}
}
