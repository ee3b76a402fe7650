package shapetest

import (
	"bytes"
	"testing"

	"rpp-node/prover/goldilocks/air"
	"rpp-node/prover/goldilocks/definition"
	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/goldilocks/matrix"
	"rpp-node/prover/goldilocks/merkle"
	"rpp-node/prover/goldilocks/system"
	"rpp-node/prover/goldilocks/system/fri"
	"rpp-node/prover/goldilocks/system/verifier"
)

// Goldilocks describes a table over Goldilocks whose first column is the square of a preprocessed column, plus a
// constant of 64 bits. Its other columns are unconstrained.
type Goldilocks struct {
	LogRows, Width, Degree int
	Hash                   merkle.Kind
	FRI                    fri.Params
	Hiding                 system.Hiding
}

// Files returns the three files of a valid proof. The definition lacks its preprocessed commitment.
func (g Goldilocks) Files(tb testing.TB) (circuit, statement, traces []byte) {
	tb.Helper()
	const constant = 0xfedcba9876543210
	f := field.Goldilocks
	table := air.Table{
		Name: "squares", Width: g.Width, PrepWidth: 1, Packed: true, MaxDegree: air.NoDegreeHint, Constraints: []air.NodeID{5},
		Nodes: []air.Node{
			{Op: air.OpMain}, {Op: air.OpPrep}, {Op: air.OpConst, Value: constant},
			{Op: air.OpMul, A: 1, B: 1}, {Op: air.OpAdd, A: 3, B: 2}, {Op: air.OpSub, A: 0, B: 4},
		},
	}
	trace := matrix.Matrix{Width: g.Width, Values: f.Powers(constant, f.Generator(), g.Width<<g.LogRows)}
	table.Prep = f.Powers(1, constant, 1<<g.LogRows)
	for row, x := range table.Prep {
		trace.Row(row)[0] = f.Add(f.Square(x), constant)
	}
	protocol := system.DefaultProtocol(g.Hash, g.FRI)
	if protocol.Hiding = g.Hiding; g.Hiding != (system.Hiding{}) {
		protocol.Format, table.LogChunks = system.Format08, 2
	}
	s, err := system.NewCustom(&air.Circuit{Field: f, Tables: []air.Table{table}}, field.ChallengeExt(f, g.Degree), g.Hash, g.FRI, protocol)
	if err != nil {
		tb.Fatal(err)
	}
	if s.Hides() {
		s.PrepSalts = system.Salts{f.Powers(1, f.Generator(), int(s.PrepSaltElements(0)))}
	}
	st := &verifier.Statement{LogHeights: []int{g.LogRows}, Publics: [][]field.Elem{nil}}
	return goldilocksFiles(tb, s, st, []matrix.Matrix{trace})
}

func goldilocksFiles(tb testing.TB, s *system.System, st *verifier.Statement, tables []matrix.Matrix) (circuit, statement, traces []byte) {
	tb.Helper()
	var file bytes.Buffer
	if err := definition.WriteTraces(&file, tables); err != nil {
		tb.Fatal(err)
	}
	return definition.Encode(s), definition.EncodeStatement(st), file.Bytes()
}
