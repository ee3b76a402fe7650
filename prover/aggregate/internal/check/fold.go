package check

import (
	"fmt"
	"slices"

	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/aggregate/internal/program"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/verifier"
)

// fold folds the reduced openings of each query down to the final polynomial. The names are those
// of the proof's messages.
func (q *queries) fold(rest *verifier.Remainder, names *codec.FRIProofOf[field.E], reduced map[int][]program.Value) {
	b, h := q.b, q.top()
	b.Section("the tables of one row")
	for _, v := range reduced[q.params.LogBlowup] { // the quotient of a constant column is zero
		b.AssertZero(v)
	}
	values := slices.Clone(reduced[h])
	for i, logArity := range rest.Arities {
		name := fmt.Sprintf("fold %d", i)
		b.Section("the rows of " + name)
		beta, leaves := extValue(rest.Betas[i]), make([]program.Cell, len(values))
		for k := range values {
			position, above := q.bitsAt(k, h)[:logArity], q.bitsAt(k, h-logArity)
			var row []program.Value
			row, leaves[k] = q.takeRow(i, k, position, values[k])
			values[k] = q.foldRow(row, b.Mul(beta, q.product(above, base.RootInv, logArity)))
			if joining := reduced[h-logArity]; joining != nil {
				// The factor is a power of β that the fold has not used, so the input cannot cancel an error.
				values[k] = b.MulAdd(b.Exp(beta, 1<<logArity), joining[k], values[k])
			}
		}
		h -= logArity
		q.open(&tree{
			name: name, leaves: map[int][]program.Cell{h: leaves}, cap: digestCells(names.Commits[i]),
			siblings: func(p *codec.Proof) []merkle.Digest { return p.FRI.Rounds[i].Siblings },
		})
	}
	b.Section("the final polynomial")
	for k, v := range values {
		b.AssertEqual(v, b.Horner(extValues(names.FinalPoly), q.point(k, h)))
	}
}

// takeRow takes a query's row of a round as advice, and demands that it has the query's own value at
// the given position. It returns the row and its digest.
func (q *queries) takeRow(round, query int, position []program.Value, own program.Value) (row []program.Value, digest program.Cell) {
	b := q.b
	var elements []program.Cell
	for _, a := range b.Advise(1<<len(position), func(r *program.Run, out []program.Block) error {
		others := q.proof(r).FRI.Rounds[round].Values[query]
		for j, v := range slices.Insert(slices.Clone(others), integer(r, position), r.Value(own)) {
			out[j] = machine.BlockOf(v)
		}
		return nil
	}) {
		v := b.TakeExt(a)
		row, elements = append(row, v), append(elements, b.Split(v.Cell)[:machine.Degree]...)
	}
	chosen := slices.Clone(row)
	for _, bit := range position {
		for j := range len(chosen) / 2 {
			chosen[j] = b.Select(bit, chosen[2*j], chosen[2*j+1])
		}
		chosen = chosen[:len(chosen)/2]
	}
	b.AssertEqual(chosen[0], own)
	return row, b.HashElements(elements)
}

// foldRow returns the value at β of the polynomial through a row, which it overwrites. The ratio is
// β/x for the first point x of the row. A pair (lo, hi) at ±x becomes hi + (lo - hi)·(1 + β/x)/2.
func (q *queries) foldRow(row []program.Value, ratio program.Value) program.Value {
	b := q.b
	for ; len(row) > 1; row, ratio = row[:len(row)/2], b.Mul(ratio, ratio) {
		for j := range len(row) / 2 {
			turn := base.One() // x over the first point of pair j
			for i := 0; j>>i > 0; i++ {
				if j>>i&1 == 1 {
					turn = base.Mul(turn, base.RootInv(i+2))
				}
			}
			lo, hi := row[2*j], row[2*j+1]
			row[j] = b.MulAdd(b.Sub(lo, hi), ratio.Scale(turn).Plus(base.One()).Scale(base.Half()), hi)
		}
	}
	return row[0]
}
