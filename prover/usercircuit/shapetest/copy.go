package shapetest

import (
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
)

// Copy is a table whose main columns repeat its preprocessed columns. It has Keccak trees, over KoalaBear.
type Copy struct {
	LogRows, Width, PrepWidth int // without preprocessed columns, nothing is constrained but the first column
	LogBlowup                 int
	Hides                     bool
}

// WideKey has an ordinary key that does not fit WideKeyLimit, although its proof does with a leaner key.
var WideKey = Copy{LogRows: 17, Width: 16, PrepWidth: 32, LogBlowup: 3}

// WideKeyLimit is a memory limit for WideKey on two threads.
const WideKeyLimit = 192 << 20

// FRI returns the parameters of FRI.
func (c Copy) FRI() fri.Params {
	return fri.Params{LogBlowup: c.LogBlowup, MaxLogArity: 3, NumQueries: 100}
}

// Statement returns the statement of the trace.
func (c Copy) Statement() *verifier.Statement {
	return &verifier.Statement{LogHeights: []int{c.LogRows}, Publics: [][]field.Elem{nil}}
}

// cells returns a matrix in which column i has the multiples of i%PrepWidth + 1.
func (c Copy) cells(width int) matrix.Matrix {
	m := matrix.New(1<<c.LogRows, width)
	for r := range m.Height() {
		for i := range width {
			m.Row(r)[i] = field.KoalaBear.FromUint(uint64(r * (i%c.PrepWidth + 1)))
		}
	}
	return m
}

// Trace returns the valid trace of a table with preprocessed columns.
func (c Copy) Trace() matrix.Matrix { return c.cells(c.Width) }

// Builder returns such a table with its preprocessed values.
func (c Copy) Builder() *air.Builder { return c.builder(c.cells(c.PrepWidth).Values) }

func (c Copy) builder(values []field.Elem) *air.Builder {
	b := air.NewBuilder(field.KoalaBear, "copy", c.Width, 0)
	b.Allow("unread-column", nil) // The two widths are independent, so columns may be left over.
	if c.PrepWidth == 0 {
		b.AssertZero(b.Main(0))
		return b
	}
	b.SetPreprocessed(c.PrepWidth, values)
	for i := range c.Width {
		b.AssertEqual(b.Main(i), b.Prep(i%c.PrepWidth))
	}
	return b
}

// Body returns the circuit without its preprocessed values and their commitment, which is enough for planning.
func (c Copy) Body(tb testing.TB) *system.System {
	table := c.builder(make([]field.Elem, c.PrepWidth)).Table()
	circuit := lookup.Pack(&air.Circuit{Field: field.KoalaBear, Tables: []air.Table{table}}, []lookup.Rules{{Hiding: c.Hides, LogHeight: c.LogRows}})
	if t := &circuit.Tables[0]; c.PrepWidth > 0 {
		t.Prep, t.PrepLogHeight = nil, c.LogRows
	}
	protocol := system.DefaultProtocol(merkle.Keccak, c.FRI())
	protocol.Format = system.Format08
	if c.Hides {
		protocol.Hiding = system.Hiding{RandomCodewords: field.KoalaBear5.D, Salt: system.MinSalt, FoldSalt: system.MinSalt}
	}
	s, err := system.NewCustom(circuit, field.KoalaBear5, merkle.Keccak, c.FRI(), protocol)
	if err != nil {
		tb.Fatalf("%+v: %v", c, err)
	}
	return s
}

// System is Body with the preprocessed values of a circuit that does not hide.
func (c Copy) System(tb testing.TB) *system.System {
	s := c.Body(tb)
	s.Circuit.Tables[0].Prep = c.cells(c.PrepWidth).Values
	return s
}
