package p3_test

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/p3"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/lint"
)

const claimRows = 16

var koala = field.KoalaBear

// falseClaim is a table of three columns with a mistake, and a trace that proves a false public value with it.
type falseClaim struct {
	code    lint.Code
	refused bool // even if its code is tolerated
	inFiles bool // the exported files show the mistake too
	public  uint64
	// write returns the table with or without its mistake.
	write func(b *air.Builder, mistaken bool) *air.Builder
	row   func(r int) [3]int64
}

func listOf(value func(row int) uint64) (column []field.Elem) {
	for r := range claimRows {
		column = append(column, koala.FromUint(value(r)))
	}
	return column
}

// counterClaim says that a counter of 16 rows reaches 999.
func counterClaim(code lint.Code, compare func(b *air.Builder, body func())) falseClaim {
	return falseClaim{
		code: code, refused: true, inFiles: true, public: 999,
		row: func(r int) [3]int64 { return [3]int64{int64(r)} },
		write: func(b *air.Builder, mistaken bool) *air.Builder {
			b.SetPreprocessed(1, listOf(func(r int) uint64 { return uint64(1 - r/12) }))
			b.When(b.First(), func() { b.AssertZero(b.Main(0)) })
			b.When(b.Transition(), func() { b.AssertEqual(b.Next(0), b.Main(0).AddConst(1)) })
			body := func() { b.AssertEqual(b.Main(0), b.Public(0)) }
			if mistaken {
				compare(b, body)
			} else {
				b.When(b.Last(), body)
			}
			return b
		},
	}
}

// rangeClaim says that 999 is below 16. Every row has that value in column 0, and a multiplicity in column 1.
func rangeClaim(code lint.Code, count func(r int) int64, ask func(b *air.Builder)) falseClaim {
	return falseClaim{
		code: code, inFiles: true, public: 999,
		row: func(r int) [3]int64 { return [3]int64{999, 0, count(r)} },
		write: func(b *air.Builder, mistaken bool) *air.Builder {
			b.SetPreprocessed(1, listOf(func(r int) uint64 { return uint64(r) }))
			b.Provide("small", b.Main(1), b.Prep(0))
			b.AssertEqual(b.Main(0), b.Public(0))
			if mistaken {
				ask(b)
			} else {
				b.When(b.First(), func() { b.AssertEqual(b.Main(2), b.Const(1)) })
				b.Lookup("small", b.Main(2), b.Main(0))
			}
			return b
		},
	}
}

func falseClaims() map[string]falseClaim {
	alternating := func(r int) int64 { return int64(1 - r%2*2) }
	firstAsks := func(b *air.Builder) { b.When(b.First(), func() { b.AssertEqual(b.Main(2), b.Const(1)) }) }
	return map[string]falseClaim{
		"the last row is padding": counterClaim(lint.NoRow, func(b *air.Builder, body func()) {
			b.If(b.Prep(0), func() { b.When(b.Last(), body) })
		}),
		"a period ends with zero": counterClaim(lint.NoRow, func(b *air.Builder, body func()) {
			b.When(b.FixedPeriodic(1, 0), func() { b.When(b.Last(), body) })
		}),
		"two periodic columns exclude each other": counterClaim(lint.NoRow, func(b *air.Builder, body func()) {
			b.When(b.FixedPeriodic(1, 0), func() { b.When(b.FixedPeriodic(0, 1), body) })
		}),
		"a condition encloses its opposite": counterClaim(lint.NoRow, func(b *air.Builder, body func()) {
			b.If(b.Prep(0), func() { b.If(b.Prep(0).Not(), body) })
		}),
		"a free multiplicity": rangeClaim(lint.UnboundedCount, alternating, func(b *air.Builder) {
			firstAsks(b)
			b.Send("small", b.Main(2), 1, b.Main(0))
		}),
		"a count of -1": rangeClaim(lint.CancelledLookup, alternating, func(b *air.Builder) {
			b.AssertEqual(b.Main(2).Square(), b.Const(1))
			b.Send("small", b.Main(2), 1, b.Main(0))
		}),
		"Receive on a bus with Provide": rangeClaim(lint.CancelledLookup, func(int) int64 { return 1 }, func(b *air.Builder) {
			b.Lookup("small", b.Const(1), b.Main(0))
			b.Receive("small", b.Const(1), 1, b.Main(0))
		}),
		// The modulus is 8·(2^28 − 2^21) + 1, so these counts of eight rows and one row add up to it.
		"If hides a large count": rangeClaim(lint.CountAboveWeight, func(r int) int64 { return int64(1 - r/8) }, func(b *air.Builder) {
			b.If(b.Main(2), func() { b.Send("small", b.Const(1<<28-1<<21), 1, b.Main(0)) })
			b.Lookup("small", b.FixedPeriodic(append(make([]uint64, claimRows-1), 1)...), b.Main(0))
		}),
		"a value equals itself": { // The claim is that 999 is the square of 3.
			code: lint.AlwaysTrue, inFiles: true, public: 999, row: func(int) [3]int64 { return [3]int64{3, 999} },
			write: func(b *air.Builder, mistaken bool) *air.Builder {
				square := b.Main(0).Square()
				b.AssertEqual(b.Main(0), b.Const(3))
				b.AssertEqual(square, map[bool]air.Expr{true: square, false: b.Main(1)}[mistaken])
				b.AssertEqual(b.Main(1), b.Public(0))
				return b
			},
		},
		"a second SetPreprocessed": { // The claim is that the last row has the number 999.
			code: lint.ReplacedPreprocessed, public: 999, row: func(int) [3]int64 { return [3]int64{999} },
			write: func(b *air.Builder, mistaken bool) *air.Builder {
				b.SetPreprocessed(1, listOf(func(r int) uint64 { return uint64(r) }))
				b.When(b.Last(), func() { b.AssertEqual(b.Public(0), b.Prep(0)) })
				if mistaken {
					b.SetPreprocessed(1, listOf(func(int) uint64 { return 999 }))
				}
				return b
			},
		},
		"a constant above the modulus": { // The claim is that 33554430 equals 2^32.
			code: lint.ReducedConstant, public: 1 << 32 % 0x7f000001, row: func(int) [3]int64 { return [3]int64{} },
			write: func(b *air.Builder, mistaken bool) *air.Builder {
				if mistaken {
					b.AssertEqual(b.Public(0), b.Const(1<<32))
				} else {
					b.AssertEqual(b.Public(0), b.Const(1<<16)) // the upper limb
				}
				return b
			},
		},
		"Extend drops the lookup": {
			code: lint.DroppedByExtend, public: 999, row: func(int) [3]int64 { return [3]int64{999, 0, 1} },
			write: func(b *air.Builder, mistaken bool) *air.Builder {
				base := rangeClaim("", nil, nil).write(b, false).Table()
				b = air.Extend(koala, &base, 0, 0)
				if !mistaken {
					b.Inherit()
					return b
				}
				for _, id := range base.Constraints {
					b.AssertZero(b.Node(id))
				}
				return b
			},
		},
	}
}

func (c falseClaim) table(mistaken bool) *air.Builder {
	b := c.write(air.NewBuilder(koala, "claim", 3, 1), mistaken)
	b.Allow("unread-column", nil)
	return b
}

func (c falseClaim) prove(t *testing.T, circuit *p3.Circuit) (p3.Statement, []byte, error) {
	trace := matrix.New(claimRows, 3)
	for r := range claimRows {
		for i, value := range c.row(r) {
			trace.Row(r)[i] = koala.FromInt(value)
		}
	}
	st := must(circuit.Statement(p3.Integers{LogHeights: []int{4}, Publics: [][]uint64{{c.public}}}))
	made, err := circuit.Prove(t.Context(), st, trace)
	return st, made, err
}

func hasCode(findings []p3.Finding, code lint.Code) bool {
	return slices.ContainsFunc(findings, func(f p3.Finding) bool { return f.Code == code })
}

func TestEachMistakeIsReportedAndProvesAFalseClaim(t *testing.T) {
	for name, c := range falseClaims() {
		t.Run(name, func(t *testing.T) {
			var log strings.Builder
			config := p3.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))}
			correct := must(p3.Compile(config, c.table(false)))
			if _, _, err := c.prove(t, correct); !errors.Is(err, air.ErrWitness) || log.Len() > 0 {
				t.Errorf("without the mistake: %v; the log is %q", err, log.String())
			}

			_, err := p3.Compile(config, c.table(true))
			if !errors.Is(err, air.ErrCircuit) || !strings.Contains(err.Error(), "["+string(c.code)+"]") || !strings.Contains(err.Error(), "(false_claims_test.go:") {
				t.Errorf("the default returns %v", err)
			}

			config.Tolerate = allCodes()
			_, err = p3.Compile(config, c.table(true))
			if errors.Is(err, air.ErrCircuit) != c.refused || !strings.Contains(fmt.Sprint(err, log.String()), "["+string(c.code)+"]") {
				t.Errorf("a tolerant configuration returns %v; the log is %q", err, log.String())
			}

			allowed := c.table(true)
			for _, code := range lint.Codes() {
				allowed.Allow(string(code), nil)
			}
			circuit := must(p3.Compile(config, allowed))
			st, made, err := c.prove(t, circuit)
			if err != nil || circuit.Verify(st, made) != nil {
				t.Errorf("the false claim: %v", err)
			}
			exported := must(usercircuit.File(must(circuit.Export(st)).Definition))
			if report := exported.Findings(custom.Knowledge{}); hasCode(report.Findings, c.code) != c.inFiles {
				t.Errorf("the exported definition: %v", report)
			}
		})
	}
}
