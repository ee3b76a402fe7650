package shapetest

import (
	"testing"

	"rpp-node/prover/goldilocks/air"
	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/goldilocks/lookup"
	"rpp-node/prover/goldilocks/matrix"
	"rpp-node/prover/goldilocks/merkle"
	"rpp-node/prover/goldilocks/system"
	"rpp-node/prover/goldilocks/system/fri"
	"rpp-node/prover/goldilocks/system/verifier"
)

// Recursion is a hiding table over Goldilocks, with the dimensions and the scheme of a public recursion circuit: 94 main and 70
// preprocessed columns, degree 7, blow-up 16 and Poseidon2 of width 8. The Rust program shape-h proves the same circuit.
//
// A row has the inputs and then the outputs of 47 S-boxes, whose constants are preprocessed. The first 23 inputs combine two outputs
// of the previous row with a preprocessed weight. On each of six buses, a row sends one output, and receives that of the next row.
type Recursion struct {
	LogRows           int // at least 9 for the queries of H
	Queries, Grinding int
}

// H is the heavy proof that needs a cluster.
var H = Recursion{LogRows: 19, Queries: 128, Grinding: 16}

const (
	sboxes = 47
	wires  = 23
	buses  = "abcdef"
)

// WithLogRows returns the same shape with another height.
func (r Recursion) WithLogRows(logRows int) Recursion {
	r.LogRows = logRows
	return r
}

// noise returns n values that do not compress.
func noise(start field.Elem, n int) []field.Elem {
	return field.Goldilocks.Powers(start, 0xfedcba9876543210, n)
}

func (r Recursion) constants() matrix.Matrix {
	return matrix.Matrix{Width: sboxes + wires, Values: noise(1, (sboxes+wires)<<r.LogRows)}
}

// Body returns the circuit without its preprocessed values, salts and commitment, which is cheap at any height.
func (r Recursion) Body(tb testing.TB) *system.System {
	tb.Helper()
	f := field.Goldilocks
	b := air.NewBuilder(f, "SboxAir", 2*sboxes, 0)
	b.SetPreprocessed(sboxes+wires, nil)
	for i := range sboxes {
		x := b.Main(i).Add(b.Prep(i))
		b.AssertEqual(x.Square().Mul(x).Mul(x.Square().Square()), b.Main(sboxes+i))
	}
	b.When(b.Transition(), func() {
		for i := range wires {
			b.AssertEqual(b.Main(sboxes+i).Mul(b.Prep(sboxes+i)).Add(b.Main(sboxes+wires+i)), b.Next(i))
		}
	})
	for i, bus := range buses {
		b.Send(string(bus), b.Const(1), 1, b.Main(sboxes+i))
		b.Receive(string(bus), b.Const(1), 1, b.Next(sboxes+i))
	}
	table := b.Table()
	table.PrepLogHeight = r.LogRows
	c := lookup.Pack(&air.Circuit{Field: f, Tables: []air.Table{table}}, []lookup.Rules{{HintRaises: true, Hiding: true, LogHeight: r.LogRows}})

	params := fri.Params{LogBlowup: 4, MaxLogArity: 1, NumQueries: r.Queries, QueryPoWBits: r.Grinding, CapHeight: 6}
	protocol := system.DefaultProtocol(merkle.Poseidon2W8, params)
	protocol.Format = system.Format08
	protocol.Hiding = system.Hiding{RandomCodewords: 4, Salt: 4, FoldSalt: 4}
	s, err := system.NewCustom(c, field.ChallengeExt(f, 3), merkle.Poseidon2W8, params, protocol)
	if err != nil {
		tb.Fatal(err)
	}
	return s
}

// System returns the circuit with its preprocessed values and salts, but without their commitment.
func (r Recursion) System(tb testing.TB) *system.System {
	tb.Helper()
	s := r.Body(tb)
	s.Circuit.Tables[0].Prep = r.constants().Values
	s.PrepSalts = system.Salts{noise(3, int(s.PrepSaltElements(0)))}
	return s
}

// Statement returns the statement of the traces.
func (r Recursion) Statement() *verifier.Statement {
	return &verifier.Statement{LogHeights: []int{r.LogRows}, Publics: [][]field.Elem{nil}}
}

// Traces returns valid traces.
func (r Recursion) Traces() []matrix.Matrix {
	f := field.Goldilocks
	preprocessed := r.constants()
	trace := matrix.Matrix{Width: 2 * sboxes, Values: noise(2, 2*sboxes<<r.LogRows)}
	var wired [wires]field.Elem
	for row := range trace.Height() {
		inputs, outputs := trace.Row(row)[:sboxes], trace.Row(row)[sboxes:]
		constants := preprocessed.Row(row)
		copy(inputs, wired[:])
		for i := range outputs {
			outputs[i] = f.Exp(f.Add(inputs[i], constants[i]), 7)
		}
		for i := range wired {
			wired[i] = f.Add(f.Mul(outputs[i], constants[sboxes+i]), outputs[wires+i])
		}
	}
	return []matrix.Matrix{trace}
}

// Files returns the three files of a valid proof. The definition lacks its preprocessed commitment.
func (r Recursion) Files(tb testing.TB) (circuit, statement, traces []byte) {
	tb.Helper()
	return goldilocksFiles(tb, r.System(tb), r.Statement(), r.Traces())
}
