package xmss

import (
	"rpp-node/prover/air"
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/circuit/bench"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

// RunRows is how many rows of Chains a signature takes: the steps that are left to its
// verifier, and one row for the end of each chain.
const RunRows = signature.Revealed + signature.Chains

// busChains carries (leaf's number, encoded words 4, leaf's digest 8).
const busChains = "chains"

var permutation = bench.NewPermutation(gadget.Field, gadget.StateLen)

// Columns of Chains. Every row permutes a value and, on a step, the label of the step or,
// at the end of a chain, the capacity of the leaf's sponge. The one of the two that the
// row does not need waits in chainsKept.
var (
	chainsKept  = permutation.Width()
	chainsEnd   = chainsKept + gadget.DigestLen // the row absorbs the end of a chain
	chainsLeft  = chainsEnd + 1                 // steps to the end of the chain
	chainsWords = chainsLeft + 1                // the words so far, that of this chain first
	chainsWidth = chainsWords + signature.Words // 178

	// The label that is kept at the end of a chain is but two elements, and how often
	// the run answers takes the place of another.
	chainsCount = chainsKept
)

// Chains is the table that walks the chains of signatures to their ends: runs of RunRows
// rows, each of one leaf. At the end of a run it offers the leaf's number, the words of
// which the numbers of steps are the digits, and the leaf's digest.
//
// Every run, padding too, satisfies the constraints, so that all it can offer is true:
// somebody knows values from which so many steps lead to the ends with that digest. Where
// runs begin is preprocessed. Either left is 1 to 3 and end 0, or left is 0 and end 1: the
// first two constraints leave nothing else. A row with left steps is followed by one with
// left - 1, whose value is the step's result. After the end of a chain value and left are
// free, which is the beginning of the next.
//
// The last position of the row's chain, 4c + 3, is carried, and grows by 4 at the end of a
// chain. It is that of chain 0 when a run begins, and of the last chain when it stops. So
// a run has all chains, each with at most 3 steps, and, having RunRows rows, Revealed
// steps in all. The words shift by one at the end of a chain; each is multiplied by 4 when
// its turn comes, grows by 1 with each step, and stays below 2^30: so the numbers of steps
// are its digits.
//
// The last row is followed by the first, like any other end of a run by a beginning.
func Chains(logHeight int) air.Table {
	b := air.NewBuilder(gadget.Field, "chains", chainsWidth, 0)
	b.SetPreprocessed(1, inside(1<<logHeight))
	in, out := permutation.Constrain(b, 0) // §G17
	row := chainsRow(in, gadget.Columns(b, chainsKept, chainsWidth-chainsKept))
	next := chainsRow(gadget.NextColumns(b, 0, gadget.StateLen), gadget.NextColumns(b, chainsKept, chainsWidth-chainsKept))
	goesOn := b.Prep(0) // 0 on the last row of a run
	stops := goesOn.Not()

	// §G18
	b.AssertZero(row.end.Mul(row.left))
	b.AssertEqual(row.left.SubConst(1).Mul(row.left.SubConst(2)).Mul(row.left.SubConst(3)), row.end.Scale(6).Neg())
	b.When(row.end.Not(), func() {
		b.AssertZero(stops) // §G21
		// §G19
		b.AssertEqual(next.left, row.left.SubConst(1))
		for i := range gadget.DigestLen {
			b.AssertEqual(next.value[i], row.value[i].Add(out[i]))
		}
		for i, e := range signature.Label(0, 0) {
			if i != signature.LabelLeaf && i != signature.LabelPosition {
				b.AssertEqual(row.beside[i], b.Elem(e))
			}
		}
	})

	// §G20: what a run carries, and with what it begins.
	for i, initial := range gadget.Constants(b, gadget.SignatureLeaf.Capacity(signature.Chains*gadget.DigestLen)) {
		after := choose(row.end, out[gadget.DigestLen+i], row.kept[i])
		b.AssertEqual(next.capacity(i), choose(goesOn, after, initial))
	}
	b.AssertZero(goesOn.Mul(next.label(signature.LabelLeaf).Sub(row.label(signature.LabelLeaf))))
	const positions = signature.Steps + 1
	b.AssertEqual(next.last(), choose(goesOn, row.last().Add(row.end.Scale(positions)), b.Const(signature.Steps)))
	b.AssertZero(stops.Mul(row.last().SubConst(positions*signature.Chains - 1))) // §G21
	// §G22
	for i, w := range row.words {
		shifted := row.words[(i+1)%signature.Words]
		if i == 0 {
			shifted, w = shifted.Scale(positions), w.AddConst(1)
		}
		b.AssertEqual(next.words[i], goesOn.Mul(choose(row.end, shifted, w)))
	}

	// §G23
	w := row.words // the last chain's word is the last
	b.Provide(busChains, stops.Mul(b.Main(chainsCount)),
		gadget.Exprs([]air.Expr{row.kept[signature.LabelLeaf], w[1], w[2], w[3], w[0]}, out[:gadget.DigestLen])...)
	return b.Table()
}

// inside is 1 but on the last row of each run.
func inside(height int) []field.Elem {
	values := make([]field.Elem, height)
	for i := range values {
		if i%RunRows != RunRows-1 {
			values[i] = gadget.Field.One()
		}
	}
	return values
}

// choose is yes where c is 1 and no where it is 0.
func choose(c, yes, no air.Expr) air.Expr { return no.Add(c.Mul(yes.Sub(no))) }

type chainsCells struct {
	value, beside, kept []air.Expr
	end, left           air.Expr
	words               []air.Expr
}

func chainsRow(in, rest []air.Expr) chainsCells {
	at := func(column int) int { return column - chainsKept }
	return chainsCells{
		value: in[:gadget.DigestLen], beside: in[gadget.DigestLen:], kept: rest[:gadget.DigestLen],
		end: rest[at(chainsEnd)], left: rest[at(chainsLeft)], words: rest[at(chainsWords):],
	}
}

// capacity is an element of the leaf's sponge before the row.
func (c *chainsCells) capacity(i int) air.Expr { return choose(c.end, c.beside[i], c.kept[i]) }

// label is an element of the label, of which the end of a chain keeps leaf and position.
func (c *chainsCells) label(i int) air.Expr { return choose(c.end, c.kept[i], c.beside[i]) }

// last is the last position of the row's chain.
func (c *chainsCells) last() air.Expr { return c.label(signature.LabelPosition).Add(c.left) }
