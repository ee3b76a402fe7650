package p3_test

import (
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/p3"
	"rpp-node/prover/system/weakness"
)

// draft is a correct circuit of two tables that begin alike. The tests add lines to the table b.
type draft struct {
	a, b   *air.Builder
	x, bit air.Expr // columns of b
	hiding bool
}

func newDraft() *draft {
	d := &draft{a: air.NewBuilder(field.KoalaBear, "a", 2, 0), b: air.NewBuilder(field.KoalaBear, "b", 2, 0)}
	for _, table := range []*air.Builder{d.a, d.b} {
		table.AssertBool(table.Main(1))
		table.Send("bus", table.Const(1), 1, table.Main(0))
		table.Provide("bus", table.Const(1), table.Main(0))
	}
	d.x, d.bit = d.b.Main(0), d.b.Main(1)
	return d
}

// compile returns the warnings and the error of a configuration that tolerates warnings.
func (d *draft) compile() (string, error) {
	var log strings.Builder
	_, err := p3.Compile(p3.Config{Hiding: d.hiding, Tolerate: allCodes(), Logger: slog.New(slog.NewTextHandler(&log, nil))}, d.a, d.b)
	return log.String(), err
}

// inHelpers returns a function that calls body through many other functions.
func inHelpers(depth int, body func()) func() {
	if depth == 0 {
		return body
	}
	return inHelpers(depth-1, func() { body() })
}

// Each mistake is a function of one line, which the error must name.
func TestMistakesAreRefused(t *testing.T) {
	f := field.KoalaBear
	for want, mistakes := range map[string][]func(*draft){
		"When does not apply": {
			func(d *draft) { d.b.When(d.bit, func() { d.b.Provide("bus", d.x, d.x) }) },
			func(d *draft) { d.b.When(d.b.First(), func() { d.b.Send("bus", d.bit, 1, d.x) }) },
			func(d *draft) { d.b.When(d.bit.Mul(d.x), func() { d.b.Receive("bus", d.bit, 1, d.x) }) },
			func(d *draft) { d.b.When(d.bit, func() { d.b.Local(air.LocalTuple{Count: d.x}) }) },
			func(d *draft) { d.b.When(d.a.Main(1), func() { d.b.Send("bus", d.bit, 1, d.x) }) },
		},
		"expression of another table": {
			func(d *draft) { d.b.AssertZero(d.a.Main(0)) },
			func(d *draft) { d.b.Send("bus", d.a.Main(1), 1, d.a.Main(0)) },
			func(d *draft) { d.b = air.Extend(f, new(d.b.Table()), 0, 0); d.b.AssertZero(d.a.Main(0)) },
		},
		"belongs to another table": {
			func(d *draft) { d.a.When(d.a.First(), func() { d.b.AssertZero(d.x) }) },
			func(d *draft) { d.a.When(d.a.First(), inHelpers(30, func() { d.b.AssertZero(d.x) })) },
			func(d *draft) { d.a.If(d.a.Main(1), func() { d.b.Provide("bus", d.x, d.x) }) },
		},
		"Not and sums": {
			func(d *draft) { d.b.When(d.b.First().Not(), func() { d.b.AssertZero(d.x) }) },
			func(d *draft) { d.b.AssertZero(d.b.Transition().Sub(d.b.First()).Mul(d.x)) },
			func(d *draft) { d.b.AssertEqual(d.bit, d.b.Last()) },
			func(d *draft) { d.b.If(d.b.Last(), func() { d.b.AssertZero(d.x) }) },
		},
		"a message depends on First": {
			func(d *draft) { d.b.Send("bus", d.b.First(), 1, d.x) },
			func(d *draft) { d.b.Send("bus", d.bit, 1, d.x.Add(d.b.Last())) },
		},
		"applies to no row": {
			func(d *draft) { d.b.AssertZero(d.b.Transition().Mul(d.b.Last()).Mul(d.x)) },
		},
		"reads public value 0": {
			func(d *draft) { d.b = air.NewBuilder(f, "b", 1, 3) },
			func(d *draft) { d.b = air.NewBuilder(f, "b", 1, 1); d.b.Public(0).Square() },
		},
		"nothing receives": {
			func(d *draft) { d.b.Send("buss", d.b.Const(1), 1, d.x) },
			func(d *draft) { d.b.Send("buss", d.bit.Not(), 1, d.x) },
			func(d *draft) { d.b.Send("buss", d.b.FixedPeriodic(1, 0), 1, d.x) },
			func(d *draft) { d.b.AssertZero(d.x.Not().Mul(d.x)); d.b.Send("buss", d.x, 1, d.x) },
			func(d *draft) { d.b.AssertEqual(d.x.Square(), d.x); d.b.Send("buss", d.x, 1, d.x) },
		},
		"nothing sends": {
			func(d *draft) { d.b.If(d.bit, func() { d.b.Provide("buss", d.x, d.x) }) },
		},
	} {
		for _, mistake := range mistakes {
			entry := reflect.ValueOf(mistake).Pointer()
			_, number := runtime.FuncForPC(entry).FileLine(entry)
			line := fmt.Sprintf("(mistakes_test.go:%d)", number)
			d := newDraft()
			mistake(d)
			mistake(d)
			log, err := d.compile()
			if log != "" || strings.Count(fmt.Sprint(err), "error[") != 1 {
				t.Errorf("want one error with %q and %s: %v\n%s", want, line, err, log)
			}
			if !errors.Is(err, air.ErrCircuit) || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), line) {
				t.Errorf("want a refusal with %q and %s: %v", want, line, err)
			}
		}
	}
}

func TestRevealedBusIsRefusedEvenIfItsFindingIsAllowed(t *testing.T) {
	d := newDraft()
	d.hiding = true
	d.a.Allow("revealed-bus", nil)
	_, err := d.compile()
	if e, ok := errors.AsType[*p3.WeaknessError](err); !ok || e.Name != weakness.RevealedBus || !strings.Contains(err.Error(), "Config.BlindBuses") {
		t.Error(err)
	}
}

func TestCorrectCircuitsGetNoWarning(t *testing.T) {
	f := field.KoalaBear
	for name, write := range map[string]func(*draft){
		"a count that has its condition": func(d *draft) { d.b.When(d.bit, func() { d.b.Provide("bus", d.x.Mul(d.bit), d.x) }) },
		"a sum of disjoint selectors":    func(d *draft) { d.b.When(d.b.First().Add(d.b.Last()), func() { d.b.AssertZero(d.x) }) },
		"a selector on both sides":       func(d *draft) { d.b.AssertEqual(d.b.Last().Mul(d.x), d.b.Last()) },
		"nested conditions": func(d *draft) {
			d.b.If(d.bit, func() {
				d.b.When(d.b.Transition(), func() { d.b.AssertZero(d.x) })
				d.b.If(d.x, func() { d.b.Send("bus", d.b.Const(1), 1, d.x) })
			})
		},
		"a signed count": func(d *draft) {
			d.b.AssertEqual(d.x.Square(), d.b.Const(1))
			d.b.Send("signed", d.x, 1, d.bit)
		},
		"an extended table": func(d *draft) {
			d.b = air.Extend(f, new(d.b.Table()), 0, 0)
			d.b.Inherit()
			d.b.AssertZero(d.x)
		},
		"public values that are sent or bound": func(d *draft) {
			d.b = air.NewBuilder(f, "b", 1, 2)
			d.b.Send("bus", d.b.Const(1), 1, d.b.Public(0))
			d.b.BindPublic(1)
		},
		"a hiding bus inside one table": func(d *draft) {
			d.hiding = true
			d.b = air.NewBuilder(f, "b", 1, 0)
		},
	} {
		d := newDraft()
		write(d)
		if log, err := d.compile(); log != "" || err != nil {
			t.Errorf("%s: %v; the log is %q", name, err, log)
		}
	}
}

func TestInactiveRowOffersNothing(t *testing.T) {
	f := field.KoalaBear
	b := air.NewBuilder(f, "squares", 3, 1)
	b.If(b.Main(0), func() {
		b.AssertEqual(b.Const(3).Square(), b.Main(1))
		b.Provide("square", b.Main(2), b.Main(1))
	})
	b.Send("square", b.Const(1), 1, b.Public(0))
	c := must(p3.Compile(p3.Config{Strict: true}, b))
	for row, want := range map[[3]uint64]error{{1, 9, 8}: nil, {0, 10, 8}: air.ErrWitness, {1, 10, 8}: air.ErrWitness, {2, 9, 4}: air.ErrWitness} {
		trace := matrix.New(8, 3)
		for i, v := range row {
			trace.Row(7)[i] = f.FromUint(v)
		}
		st := must(c.Statement(p3.Integers{LogHeights: []int{3}, Publics: [][]uint64{{row[1]}}}))
		if _, err := c.Prove(t.Context(), st, trace); !errors.Is(err, want) {
			t.Errorf("the row %v: %v, want %v", row, err, want)
		}
	}
}

func TestCountWithBothSignsIsNoMistake(t *testing.T) {
	d := newDraft()
	d.b.AssertZero(d.x.Mul(d.x.Not()).Mul(d.x.AddConst(1)))
	d.b.Send("signed", d.x, 1, d.bit)
	if warnings, err := d.compile(); warnings != "" || err != nil {
		t.Errorf("warnings %q, error %v", warnings, err)
	}
}

func TestPublicValueThatNoRowReadsIsRefused(t *testing.T) {
	f := field.KoalaBear
	for name, read := range map[string]func(b *air.Builder, selector uint64){
		"a preprocessed selector": func(b *air.Builder, selector uint64) {
			b.SetPreprocessed(1, []field.Elem{0, 0, 0, f.FromUint(selector)})
			b.When(b.Prep(0), func() { b.AssertEqual(b.Main(0), b.Public(0)) })
		},
		"a periodic selector": func(b *air.Builder, selector uint64) {
			b.If(b.FixedPeriodic(0, selector), func() { b.AssertEqual(b.Main(0), b.Public(0)) })
		},
		"a constant count": func(b *air.Builder, selector uint64) { b.Send("bus", b.Const(selector), 1, b.Public(0)) },
	} {
		for selector := range uint64(2) {
			d := newDraft()
			d.b = air.NewBuilder(f, "b", 1, 1)
			read(d.b, selector)
			if _, err := d.compile(); errors.Is(err, air.ErrCircuit) != (selector == 0) {
				t.Errorf("%s of %d: %v", name, selector, err)
			}
		}
	}
}

func TestMessageOfAnotherWidthNamesItsLine(t *testing.T) {
	d := newDraft()
	_, _, line, _ := runtime.Caller(0)
	d.b.Send("bus", d.bit, 1, d.x, d.x)
	_, err := p3.Compile(p3.Config{}, d.a, d.b)
	if want := fmt.Sprintf("(mistakes_test.go:%d)", line+1); !errors.Is(err, air.ErrCircuit) || !strings.Contains(err.Error(), want) {
		t.Errorf("%v, want a refusal with %s", err, want)
	}
}
