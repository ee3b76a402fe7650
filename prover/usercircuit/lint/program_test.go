//width:both

package lint_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/usercircuit/lint"
)

// machine is a table that can add and multiply, with a program that adds on 12 of 16 rows.
type machine struct {
	*air.Builder
	active, isAdd, isMul, one air.Expr
}

func newMachine() *machine {
	m := &machine{Builder: air.NewBuilder(f, "machine", 4, 0)}
	var values []field.Elem
	for row := range 16 {
		active := f.FromUint(uint64(1 - row/12))
		values = append(values, active, active, 0, f.One())
	}
	m.SetPreprocessed(4, values)
	m.active, m.isAdd, m.isMul, m.one = m.Prep(0), m.Prep(1), m.Prep(2), m.Prep(3)
	m.AssertZero(m.isAdd.Add(m.isMul).Mul(m.active).Mul(m.one).Mul(m.Main(0).Add(m.Main(1)).Sub(m.Main(2))))
	return m
}

// multiply adds the only constraint that reads main column 3.
func (m *machine) multiply(guard air.Expr) {
	m.AssertZero(guard.Mul(m.Main(0).Mul(m.Main(1)).Sub(m.Main(3))))
}

// findings returns the findings that fail a check with these rules.
func (m *machine) findings(t *testing.T, allowed string) string {
	rules, err := lint.ParseRules(allowed)
	if err != nil {
		t.Fatal(err)
	}
	allows := func(code lint.Code, at lint.Place) bool {
		return slices.ContainsFunc(rules, func(r lint.Rule) bool { return r.Matches(code, at) })
	}
	var found []string
	c := &air.Circuit{Field: f, Tables: []air.Table{m.Table()}}
	for _, finding := range lint.Check(c, lint.Options{Author: lint.Author{Allows: allows, WantsAll: true}}).Findings {
		if !isAdvice(finding) {
			found = append(found, fmt.Sprint(finding.Code, " ", finding.Items()))
		}
	}
	return strings.Join(found, "; ")
}

func TestOperationThatTheProgramDoesNotUseHasItsOwnCode(t *testing.T) {
	for name, guard := range map[string]func(*machine) air.Expr{
		"a column":             func(m *machine) air.Expr { return m.isMul },
		"the next row":         func(m *machine) air.Expr { return m.Transition().Mul(m.PrepNext(2)) },
		"two rows":             func(m *machine) air.Expr { return m.isMul.Mul(m.PrepNext(2)) },
		"the other operations": func(m *machine) air.Expr { return m.active.Sub(m.isAdd) },
		"a complement":         func(m *machine) air.Expr { return m.active.Mul(m.one.Not()) },
	} {
		m := newMachine()
		m.multiply(guard(m))
		for allowed, want := range map[string]string{
			"not-checked":                  "unused-by-program constraint 1; unused-by-program main column 3",
			"unused-by-program":            "",
			"no-row:0:1,unread-column:0:3": "",
			"no-row":                       "unused-by-program main column 3",
		} {
			if got := m.findings(t, allowed); got != want {
				t.Errorf("%s with %s: want %q, got %q", name, allowed, want, got)
			}
		}
	}
}

func TestMessagesAndFlagsThatTheProgramTurnsOff(t *testing.T) {
	m := newMachine()
	m.Send("wire", m.isMul, 1, m.Main(3))
	m.Send("wire", m.active, 1, m.Main(0))
	m.Receive("wire", m.active, 1, m.Main(1))
	if got, want := m.findings(t, "not-checked"), "unused-by-program lookup 0; unused-by-program main column 3"; got != want {
		t.Errorf("a message: want %q, got %q", want, got)
	}
	m = newMachine()
	m.AssertBool(m.Main(3))
	m.AssertEqual(m.Main(3), m.isMul)
	m.AssertZero(m.Main(3).Mul(m.Main(0).Sub(m.Main(1))))
	if got, want := m.findings(t, "not-checked"), "unused-by-program constraint 3"; got != want {
		t.Errorf("a flag: want %q, got %q", want, got)
	}
}

func TestMistakesInAMachineKeepTheirCodes(t *testing.T) {
	for name, guard := range map[string]func(*machine) air.Expr{
		"the last row is padding":   func(m *machine) air.Expr { return m.active.Mul(m.Last()) },
		"in an unused operation":    func(m *machine) air.Expr { return m.isMul.Mul(m.active).Mul(m.Last()) },
		"a column and its opposite": func(m *machine) air.Expr { return m.active.Mul(m.active.Not()) },
	} {
		m := newMachine()
		m.multiply(guard(m))
		if got, want := m.findings(t, "unused-by-program"), "no-row constraint 1; unread-column main column 3"; got != want {
			t.Errorf("%s: want %q, got %q", name, want, got)
		}
	}
	expect(t, "unread-public unused-by-program", columns, cases{
		"a public value": func(d *draft) { d.claim(d.active.Add(d.padding).Not()) },
	})
}

func TestGuardThatIsTheConstantZeroIsNamed(t *testing.T) {
	m := newMachine()
	m.multiply(m.Const(0))
	finding := lint.Check(&air.Circuit{Field: f, Tables: []air.Table{m.Table()}}, lint.Options{}).Findings[0]
	if finding.Code != lint.AlwaysTrue || !strings.Contains(finding.Problem, "constant 0") {
		t.Errorf("the finding is %s", finding)
	}
}
