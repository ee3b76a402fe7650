package gadget

import (
	"rpp-node/prover/air"
	"rpp-node/prover/circuit/bench"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

var permLayout = bench.NewPermutation(Field, StateLen)

// Columns of P2: the permutation's, then how often the row answers on each bus.
var (
	p2Count     = permLayout.Width()
	p2FullCount = p2Count + 1
	p2Width     = p2FullCount + 1 // 166
)

// P2 is the table of permutations: a row is one, and offers (in, out[0..8]) on perm and
// (in, out) on perm_full, each as often as its count says.
//
// Every row, padding too, satisfies the permutation's constraints, so that all it can
// offer is true, whatever the counts: they are unconstrained, as in any lookup table.
// One row answers equal questions, of which empty subtrees ask many. Nothing about
// uniqueness may be concluded from an answer.
func P2() air.Table {
	b := air.NewBuilder(Field, "p2", p2Width, 0)
	in, out := permLayout.Constrain(b, 0) // §P26
	b.Provide(busPerm, b.Main(p2Count), Exprs(in, out[:DigestLen])...)
	b.Provide(busPermFull, b.Main(p2FullCount), Exprs(in, out)...)
	return b.Table()
}

// FillP2 writes rows of P2's trace into m: row i permutes what question(i, in) writes into
// in, and answers as often as it says. All else that m held is written over.
func FillP2(m matrix.Matrix, question func(i int, in []field.Elem) (count, full uint64)) {
	for i := range m.Height() {
		row := m.Row(i)
		count, full := question(i, row[:StateLen])
		row[p2Count], row[p2FullCount] = Field.FromUint(count), Field.FromUint(full)
	}
	permLayout.Fill(m, 0)
}

// P2Answer is the part of a row of P2's trace that is its permutation's output.
func P2Answer(row []field.Elem) []field.Elem { return row[p2Count-StateLen : p2Count] }
