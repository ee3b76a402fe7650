package lookup

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

const (
	blindedDegree = 4
	blindedRows   = 64
)

// counts has the count of a table's blinding message by row. A count of 0 is omitted.
type counts map[int]int

func onEveryRow(count, rows int) counts {
	c := counts{}
	for r := range rows {
		c[r] = count
	}
	return c
}

// blindedTables returns tables that share a bus, and a blinding bus whose fields are zero. The message reads the next row
// in its last field, and has a preprocessed tag.
func blindedTables(tables ...counts) (*air.Circuit, Witness) {
	f := field.KoalaBear
	c, w := &air.Circuit{Field: f}, Witness{Publics: make([][]field.Elem, len(tables))}
	for i, byRow := range tables {
		b := air.NewBuilder(f, fmt.Sprint(i), 2+blindedDegree, 0)
		b.SetPreprocessed(1, slices.Repeat([]field.Elem{f.One()}, blindedRows))
		b.Provide("secret", b.Main(1), b.Const(7))
		b.Provide("blinding", b.Main(0), b.PrepNext(0), b.Main(2), b.Main(3), b.Main(4), b.Next(5))
		trace := matrix.New(blindedRows, 2+blindedDegree)
		for r, count := range byRow {
			trace.Row(r)[0] = f.FromUint(uint64(int(f.Modulus()) + count))
		}
		c.Tables, w.Traces = append(c.Tables, b.Table()), append(w.Traces, trace.Values)
	}
	return c, w
}

// renewed returns the traces with new messages, and the number of those messages.
func renewed(c *air.Circuit, w Witness) (traces []matrix.Matrix, messages int, gap *Gap) {
	random := rand.New(rand.NewPCG(1, 2))
	renewal, _ := Renew(c, blindedDegree, w, func(dst []field.Elem) {
		messages = len(dst) / blindedDegree
		for i := range dst {
			dst[i] = c.Field.FromUint(random.Uint64())
		}
	}, nil /* stop */)
	for i, trace := range w.Traces {
		traces = append(traces, matrix.Matrix{Width: c.Tables[i].Width, Values: renewal.Of(i).Applied(trace, 0)})
	}
	return traces, messages, renewal.Gap
}

// The terminals of n connected tables have n-1 free values, so they need as many independent messages.
func TestEachLinkGetsItsOwnMessage(t *testing.T) {
	half := int(field.KoalaBear.Modulus() / 2)
	for name, c := range map[string]struct {
		tables   []counts
		messages int
	}{
		"a pair":                   {[]counts{{0: 1}, {0: -1}}, 1},
		"the last rows":            {[]counts{{blindedRows - 1: 1}, {blindedRows - 1: -1}}, 1},
		"every row":                {[]counts{onEveryRow(1, blindedRows), onEveryRow(-1, blindedRows)}, 1},
		"other counts":             {[]counts{onEveryRow(2, 3), onEveryRow(-3, 2)}, 1},
		"a ring":                   {[]counts{{0: 1, 1: -1}, {0: 1, 1: -1}, {0: 1, 1: -1}, {0: 1, 1: -1}}, 3},
		"a chain":                  {[]counts{{0: 1}, {0: -1}, {0: 1, 40: -1}}, 2},
		"a star":                   {[]counts{{0: 1, 1: 1}, {0: -1}, {0: -1}}, 2},
		"one row for two tables":   {[]counts{{0: 2}, {0: -1}, {0: -1}}, 0},
		"two pairs":                {[]counts{{0: 1}, {0: -1}, {0: 1}, {0: -1}}, 2},
		"a silent table":           {[]counts{{0: 1}, {0: -1}, {}}, 1},
		"a message to its own row": {[]counts{{0: 1, 1: -1}, {}}, 0},
		"a total count of p":       {[]counts{{0: half, 1: half, 2: 1}, {0: -1, 1: -half, 2: -half}}, 0},
		"a total count of p+1":     {[]counts{{0: half, 1: half, 2: 1, 3: 1}, {0: -1, 1: -half, 2: -half, 3: -1}}, 1},
	} {
		circuit, w := blindedTables(c.tables...)
		traces, messages, gap := renewed(circuit, w)
		if connected := c.messages == len(c.tables)-1; messages != c.messages || (gap == nil) != connected || gap != nil && gap.Bus != "secret" {
			t.Errorf("%s: %d messages and the gap %v, want %d messages", name, messages, gap, c.messages)
		}
		if err := circuit.Check(traces, w.Publics); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		values := map[field.Elem]bool{0: true}
		for _, trace := range traces {
			for r := range trace.Height() {
				for _, value := range trace.Row(r)[2:] {
					values[value] = true
				}
			}
		}
		if len(values) != 1+c.messages*blindedDegree {
			t.Errorf("%s: the blinding fields have %d different values", name, len(values))
		}
	}
}

func TestRenewalKeepsABusUnbalanced(t *testing.T) {
	circuit, w := blindedTables(counts{0: 1, 1: 1}, counts{0: -1, 1: -1})
	w.Traces[1][2] = 1
	traces, messages, _ := renewed(circuit, w)
	if messages != 1 || circuit.Check(traces, w.Publics) == nil {
		t.Errorf("invalid traces are valid after the renewal of %d messages", messages)
	}
}

// A new value in a flag would change the count of another message.
func TestFlagIsNoFreeField(t *testing.T) {
	circuit, _ := blindedTables(counts{}, counts{})
	if gaps := Gaps(circuit, blindedDegree); len(gaps) > 0 {
		t.Fatal(gaps)
	}
	secret, blinding := &circuit.Tables[0].Lookups[0], &circuit.Tables[0].Lookups[1]
	secret.Kind, secret.Tuples[0].Flag = air.Exclusive, blinding.Tuples[0].Fields[1]
	if len(Gaps(circuit, blindedDegree)) == 0 {
		t.Error("the bus still blinds")
	}
}

func TestRowEvaluatorReadsEveryKindOfNode(t *testing.T) {
	f := field.KoalaBear
	b := air.NewBuilder(f, "all", 1, 1)
	b.SetPreprocessed(2, []field.Elem{0, f.FromUint(3), 0, f.FromUint(5)})
	sum := b.Main(0).Mul(b.Next(0)).Add(b.PrepNext(1)).Sub(b.Public(0)).Add(b.NewPeriodic().Neg())
	b.Provide("bus", b.Const(1), sum, b.First(), b.Last(), b.Transition())
	c := &air.Circuit{Field: f, Tables: []air.Table{b.Table()}}
	w := Witness{
		Traces:   [][]field.Elem{{f.FromUint(10), f.FromUint(20)}},
		Publics:  [][]field.Elem{{f.FromUint(100)}},
		Periodic: air.Periodic{{{f.FromUint(1), f.FromUint(2)}}},
	}
	e := newRowEvaluator(c, w, 0, c.Tables[0].Lookups[0].Tuples[0].Fields)
	for row, want := range [][]field.Elem{{f.FromUint(104), f.One(), 0, f.One()}, {f.FromUint(101), 0, f.One(), 0}} {
		if got := e.at(row); !slices.Equal(got, want) {
			t.Errorf("row %d has %v, want %v", row, got, want)
		}
	}
}
