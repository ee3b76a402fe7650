package shapetest

import (
	"bytes"
	"cmp"
	"fmt"
	"math/rand/v2"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
)

// Design describes a circuit and the heights of one job.
type Design struct {
	Ext                    *field.Ext
	Hash                   merkle.Kind
	LogBlowup, LogArity    int
	Grinding, FoldGrinding int // bits, before the queries and before each fold
	Queries, CapHeight     int
	Hides                  bool
	// Blinded puts the tables into a ring of blinding messages, whose fields are zero in the traces.
	Blinded bool
	Tables  []Table
}

// Table has free columns, which are random, and derived columns. A derived column is a sum of products of free columns.
type Table struct {
	LogRows       int
	Free, Derived int
	Terms, Degree int
	Lookups       int // the number of messages that each row sends and receives
	// The first derived column also adds a preprocessed column, and a periodic column unless the period is 0.
	Preprocessed bool
	Period       int
}

// The two heavy proofs by which splits are measured.
var (
	// A hides, and has 2^16 rows of 261 columns, blow-up 16 and Keccak trees.
	A = Design{
		Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 4, LogArity: 1, Grinding: 16, Hides: true,
		Tables: []Table{{LogRows: 16, Free: 61, Derived: 200, Terms: 2, Degree: 3}},
	}
	// B has ten tables of up to 2^17 rows and 240 columns, with lookups, degree 8, blow-up 4 and Poseidon2 of width 16.
	B = Design{Ext: field.KoalaBear8, Hash: merkle.Poseidon2W16, LogBlowup: 2, LogArity: 1, Grinding: 16, Tables: tablesOfB()}
)

func tablesOfB() (tables []Table) {
	for _, size := range [][2]int{{17, 240}, {17, 64}, {16, 180}, {16, 48}, {15, 120}, {14, 240}, {13, 32}, {12, 96}, {10, 24}, {8, 16}} {
		width := size[1]
		tables = append(tables, Table{LogRows: size[0], Free: width / 4, Derived: width - width/4, Terms: 2, Degree: 3, Lookups: 1 + width/60})
	}
	return tables
}

func (d Design) String() string {
	text := fmt.Sprintf("%s^%d %s blowup=%d grinding=%d hiding=%v", d.Ext.Base.Name(), d.Ext.D, d.Hash, 1<<d.LogBlowup, d.Grinding, d.Hides)
	for _, t := range d.Tables {
		text += fmt.Sprintf(" [2^%d x %d, degree %d, %d terms, %d lookups]", t.LogRows, t.Free+t.Derived, t.Degree, t.Terms, t.Lookups)
	}
	return text
}

// factor is the free column that a term of a derived column reads. The choice scatters, so few products are equal.
func (t Table) factor(column, term, place int) int {
	return int(rand.NewPCG(uint64(column), uint64(term<<8|place)).Uint64() % uint64(t.Free))
}

// blindingColumns is the number of columns after the derived columns: the fields of the blinding message, and its count.
func (d Design) blindingColumns() int {
	if !d.Blinded {
		return 0
	}
	return d.Ext.D + 1
}

func (t Table) build(f *field.Field, name string, blindingColumns int) air.Table {
	b := air.NewBuilder(f, name, t.Free+t.Derived+blindingColumns, 0)
	b.OpenNext()
	if t.Preprocessed {
		b.SetPreprocessed(1, t.counter(f, 1<<t.LogRows))
	}
	for column := range t.Derived {
		rest := b.Main(t.Free + column)
		if column == 0 && t.Preprocessed {
			rest = rest.Sub(b.PrepNext(0))
		}
		if column == 0 && t.Period > 0 {
			rest = rest.Sub(b.NewPeriodic())
		}
		for term := range t.Terms {
			product := b.Main(t.factor(column, term, 0))
			for place := 1; place < t.Degree; place++ {
				product = product.Mul(b.Main(t.factor(column, term, place)))
			}
			rest = rest.Sub(product)
		}
		b.AssertZero(rest)
	}
	for i := range t.Lookups {
		// Each row sends its own message, and receives that of the next row.
		first, second := i%t.Free, t.Free+i%t.Derived
		b.Send(name, b.Const(1), 1, b.Const(uint64(i)), b.Main(first), b.Main(second))
		b.Receive(name, b.Const(1), 1, b.Const(uint64(i)), b.Next(first), b.Next(second))
	}
	if blindingColumns > 0 {
		var columns []air.Expr
		for k := range blindingColumns {
			columns = append(columns, b.Main(t.Free+t.Derived+k))
		}
		b.Provide("blinding", columns[blindingColumns-1], columns[:blindingColumns-1]...)
	}
	return b.Table()
}

// counter returns the numbers from 0 to n-1.
func (Table) counter(f *field.Field, n int) (column []field.Elem) {
	for i := range n {
		column = append(column, f.FromUint(uint64(i)))
	}
	return column
}

func (t Table) trace(f *field.Field, random *rand.Rand, blindingColumns int) matrix.Matrix {
	var factors []int
	for column := range t.Derived {
		for term := range t.Terms {
			for place := range t.Degree {
				factors = append(factors, t.factor(column, term, place))
			}
		}
	}
	m := matrix.New(1<<t.LogRows, t.Free+t.Derived+blindingColumns)
	for r := range 1 << t.LogRows {
		row, next := m.Row(r), factors
		for i := range t.Free {
			row[i] = f.FromUint(uint64(random.Uint32()))
		}
		for column := t.Free; column < t.Free+t.Derived; column++ {
			for range t.Terms {
				product := row[next[0]]
				for _, i := range next[1:t.Degree] {
					product = f.Mul(product, row[i])
				}
				row[column], next = f.Add(row[column], product), next[t.Degree:]
			}
		}
		if t.Preprocessed {
			row[t.Free] = f.Add(row[t.Free], f.FromUint(uint64((r+1)%m.Height())))
		}
		if t.Period > 0 {
			row[t.Free] = f.Add(row[t.Free], f.FromUint(uint64(r%t.Period)))
		}
	}
	if blindingColumns > 0 {
		m.Row(1)[m.Width-1], m.Row(m.Height() - 2)[m.Width-1] = f.One(), f.Neg(f.One())
	}
	return m
}

// System returns the circuit with its scheme, at 100 conjectured bits unless Queries is set.
func (d Design) System(tb testing.TB) *system.System {
	const conjecturedBits = 100
	params := fri.Params{
		LogBlowup: d.LogBlowup, MaxLogArity: d.LogArity, QueryPoWBits: d.Grinding,
		NumQueries: cmp.Or(d.Queries, (conjecturedBits-d.Grinding)/d.LogBlowup+1), CommitPoWBits: d.FoldGrinding, CapHeight: d.CapHeight,
	}
	protocol := system.DefaultProtocol(d.Hash, params)
	protocol.Format = system.Format08
	if d.Hides {
		protocol.Hiding = system.Hiding{RandomCodewords: d.Ext.D, Salt: system.MinSalt, FoldSalt: system.MinSalt}
	}
	c := &air.Circuit{Field: d.Ext.Base}
	var rules []lookup.Rules
	for i, t := range d.Tables {
		c.Tables = append(c.Tables, t.build(c.Field, fmt.Sprint("table-", i), d.blindingColumns()))
		rules = append(rules, lookup.Rules{HintRaises: true, Hiding: d.Hides, LogHeight: t.LogRows, Periods: []int{t.Period}[:min(t.Period, 1)]})
	}
	s, err := system.NewCustom(lookup.Pack(c, rules), d.Ext, d.Hash, params, protocol)
	if err != nil {
		tb.Fatalf("%v: %v", d, err)
	}
	for i, t := range d.Tables {
		if t.Preprocessed && d.Hides {
			s.PrepSalts = append(s.PrepSalts, make([][]field.Elem, len(d.Tables)-len(s.PrepSalts))...)
			s.PrepSalts[i] = t.counter(c.Field, int(s.PrepSaltElements(i)))
		}
	}
	return s
}

// Statement returns the statement of the traces.
func (d Design) Statement() *verifier.Statement {
	st := &verifier.Statement{Publics: make([][]field.Elem, len(d.Tables))}
	for _, t := range d.Tables {
		st.LogHeights, st.Periodic = append(st.LogHeights, t.LogRows), append(st.Periodic, nil)
		if t.Period > 0 {
			st.Periodic[len(st.Periodic)-1] = [][]field.Elem{t.counter(d.Ext.Base, t.Period)}
		}
	}
	return st
}

// Traces returns new valid traces.
func (d Design) Traces(random *rand.Rand) (traces []matrix.Matrix) {
	for _, t := range d.Tables {
		traces = append(traces, t.trace(d.Ext.Base, random, d.blindingColumns()))
	}
	return traces
}

// Files returns the three files of a valid proof.
func (d Design) Files(tb testing.TB) (circuit, statement, traces []byte) {
	var file bytes.Buffer
	if err := definition.WriteTraces(&file, d.Traces(rand.New(rand.NewPCG(1, 2)))); err != nil {
		tb.Fatal(err)
	}
	return definition.Encode(d.System(tb)), definition.EncodeStatement(d.Statement()), file.Bytes()
}
