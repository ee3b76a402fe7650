//width:both

package key

import (
	"encoding/json"
	"errors"
	"math"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/soundness"
)

var flawParams = fri.Params{LogBlowup: 3, MaxLogArity: 1, NumQueries: 120}

// flawSystem opens a circuit with a table of four columns for each function.
func flawSystem(t *testing.T, f *field.Field, params fri.Params, tables ...func(*air.Builder)) *system.System {
	t.Helper()
	c := &air.Circuit{Field: f}
	for _, build := range tables {
		b := air.NewBuilder(f, "t", 4, 0)
		build(b)
		c.Tables = append(c.Tables, b.Table())
	}
	c = lookup.Pack(c, make([]lookup.Rules, len(tables)))
	s, err := system.OpenCustom(c, field.ChallengeExt(f, 5), merkle.Keccak, params, system.DefaultProtocol(merkle.Keccak, params))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// wantFlaw checks that a system has proven bits if want is empty, and otherwise a warning and none.
func wantFlaw(t *testing.T, s *system.System, logHeights []int, want string) {
	t.Helper()
	r, err := Analyse(s, logHeights)
	if err != nil {
		t.Fatal(err)
	}
	if r.Warning != Warning(s, logHeights) || !strings.Contains(r.Warning, want) || (r.Warning == "") != (want == "") {
		t.Errorf("the warning is %q, want %q", r.Warning, want)
	}
	if err := soundness.CheckFloor(r, 1); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("a floor of 1 bit gives %v", err)
	}
	var regimes struct {
		Proven, Johnson, Conjectured struct{ Bits float64 }

		Unique   struct{ Bits float64 } `json:"unique_decoding"`
		Upstream struct{ Bits float64 } `json:"upstream_report"`
	}
	if text, err := json.Marshal(r); err != nil || json.Unmarshal(text, &regimes) != nil {
		t.Fatalf("invalid JSON: %s, %v", text, err)
	}
	if most := max(regimes.Proven.Bits, regimes.Johnson.Bits, regimes.Unique.Bits, regimes.Upstream.Bits); (most > 0) != (want == "") {
		t.Errorf("a proven bound has %g bits", most)
	}
	if regimes.Conjectured.Bits < 80 {
		t.Errorf("%g conjectured bits would fail a cluster's default floor", regimes.Conjectured.Bits)
	}
}

func TestUnsoundLookupsHaveNoProvenBits(t *testing.T) {
	const logHeight, unbounded, overflow = 10, "has the weight 0", "can add up to the modulus"
	message := func(count air.Expr, weight uint32, fields ...air.Expr) air.LocalTuple {
		return air.LocalTuple{Fields: fields, Count: count, Weight: weight}
	}
	// pair is a local lookup of column 0 in column 1, whose multiplicities are in column 2.
	pair := func(b *air.Builder, count air.Expr, weight uint32) {
		b.Local(message(count, weight, b.Main(0)), message(b.Main(2).Neg(), 0, b.Main(1)))
	}
	for _, f := range field.Fields {
		limit := uint64(f.Modulus()) >> logHeight // the largest count whose sum over all rows is below the modulus
		for _, c := range []struct {
			name, want string
			build      func(*air.Builder)
		}{
			{"a declared query", "", func(b *air.Builder) { pair(b, b.Main(3), 1) }},
			{"a constant query without a weight", "", func(b *air.Builder) { pair(b, b.Const(1), 0) }},
			{"a permutation without a weight", "", func(b *air.Builder) {
				b.Local(message(b.Const(1), 0, b.Main(0)), message(b.Const(1).Neg(), 0, b.Main(1)))
			}},
			{"two lookups of different widths", "", func(b *air.Builder) {
				pair(b, b.Const(1), 1)
				b.Local(message(b.Const(1), 1, b.Main(0), b.Main(1)), message(b.Const(1).Neg(), 0, b.Main(2), b.Main(3)))
			}},
			{"entries that nobody queries", "", func(b *air.Builder) {
				b.Provide("bus", b.Main(0), b.Main(1))
				b.Provide("bus", b.Main(2), b.Main(3))
			}},
			{"the largest constant count", "", func(b *air.Builder) { pair(b, b.Const(limit), 1) }},
			{"large counts on separate buses", "", func(b *air.Builder) {
				b.Send("one", b.Const(limit), 1, b.Main(0))
				b.Send("two", b.Const(limit), 1, b.Main(0))
			}},
			{"a query in the first row", "", func(b *air.Builder) { pair(b, b.First(), 1) }},
			{"mixed widths", "of 1 and of 2 fields", func(b *air.Builder) {
				b.Local(message(b.Const(1), 1, b.Main(0)), message(b.Const(1).Neg(), 0, b.Main(1), b.Main(2)))
			}},
			{"an empty third message", "of 1 and of 0 fields", func(b *air.Builder) {
				b.Local(message(b.Const(1), 1, b.Main(0)), message(b.Main(2), 0, b.Main(1)), message(b.Const(1), 1))
			}},
			{"a variable query without a weight", unbounded, func(b *air.Builder) { pair(b, b.Main(3), 0) }},
			{"the weight of another lookup", unbounded, func(b *air.Builder) {
				pair(b, b.Main(3), 1)
				pair(b, b.Main(3), 0)
			}},
			{"a variable query of constant entries", unbounded, func(b *air.Builder) {
				b.Local(message(b.Main(2), 0, b.Main(0)), message(b.Const(1).Neg(), 0, b.Main(1)))
			}},
			{"a bus without a weight", unbounded, func(b *air.Builder) {
				b.Send("bus", b.Main(3), 0, b.Main(0))
				b.Provide("bus", b.Main(2), b.Main(1))
			}},
			{"a constant count above its weight", overflow, func(b *air.Builder) { pair(b, b.Const(limit+1), 1) }},
			{"constant counts that add up", overflow, func(b *air.Builder) {
				b.Receive("bus", b.Const(limit), 0, b.Main(0))
				b.Receive("bus", b.Const(1), 0, b.Main(1))
			}},
			{"a query in every transition", "row selector", func(b *air.Builder) { pair(b, b.Transition().Mul(b.Main(3)), 1) }},
		} {
			t.Run(f.Name()+"/"+c.name, func(t *testing.T) {
				wantFlaw(t, flawSystem(t, f, flawParams, c.build), []int{logHeight}, c.want)
			})
		}
	}
}

// The weight of a column is clamped to 32 bits, which matters only if the modulus is larger.
func TestClampedWeightBoundsEachMessage(t *testing.T) {
	f := field.Fields[0]
	b := air.NewBuilder(f, "t", 2, 0)
	messages := make([]air.LocalTuple, 64)
	for i := range messages {
		messages[i] = air.LocalTuple{Fields: []air.Expr{b.Main(0)}, Count: b.Main(1)}
	}
	messages[0].Weight = math.MaxUint32
	b.Local(messages...)
	if err := lookup.CheckCounts(&air.Circuit{Field: f, Tables: []air.Table{b.Table()}}, []int{27}); !errors.Is(err, lookup.ErrUnsound) {
		t.Errorf("got %v, want an unsound lookup", err)
	}
}

func TestNewCustomRefusesMixedWidths(t *testing.T) {
	s := flawSystem(t, field.Fields[0], flawParams, func(b *air.Builder) {
		b.Local(air.LocalTuple{Fields: []air.Expr{b.Main(0)}, Count: b.Const(1), Weight: 1}, air.LocalTuple{Count: b.Main(1)})
	})
	if _, err := system.NewCustom(s.Circuit, s.Ext, s.Hash, s.FRI, *s.Custom); !errors.Is(err, lookup.ErrUnsound) {
		t.Errorf("got %v, want an unsound lookup", err)
	}
	if Warning(s, nil) == "" {
		t.Error("the warning depends on the heights")
	}
}

func TestTableBelowTheCapHasNoProvenBits(t *testing.T) {
	params, table := flawParams, func(b *air.Builder) { b.AssertBool(b.Main(0)) }
	params.CapHeight = 5
	s := flawSystem(t, field.Fields[0], params, table, table)
	wantFlaw(t, s, []int{10, 2}, "")
	wantFlaw(t, s, []int{10, 1}, "Merkle cap")
}
