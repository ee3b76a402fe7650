package check

import (
	"fmt"
	"slices"

	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/aggregate/internal/program"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
)

type matrix = fri.MatOf[field.E]

// quotient collects the columns f of one height that are opened at one point z.
type quotient struct {
	logHeight int
	z         program.Value
	claimed   program.Value   // Σ α^k·f(z)
	opened    []program.Value // Σ α^k·f(x), at the point x of each query
}

// reduction adds up the quotients of all claims.
type reduction struct {
	*queries
	alpha     program.Value
	quotients []*quotient
	exponents map[int]int // by log height: the power of α that the next claimed value gets
}

// reduce opens the committed matrices. For each log height that has matrices, it returns the sum of
// α^k·(f(z) - f(x))/(z - x) at the point x of each query.
func (q *queries) reduce(rest *verifier.Remainder) map[int][]program.Value {
	b, r := q.b, &reduction{queries: q, alpha: extValue(rest.Alpha), exponents: map[int]int{}}
	for i, round := range rest.Claims {
		t := &tree{
			name: fmt.Sprintf("commitment %d", i), leaves: map[int][]program.Cell{}, cap: digestCells(round.Cap),
			siblings: func(p *codec.Proof) []merkle.Digest { return p.FRI.Inputs[i].Siblings },
		}
		b.Section("the rows of " + t.name)
		q.checkRows(i, round.Mats)
		for _, m := range round.Mats {
			if h := m.LogHeight; t.leaves[h] == nil {
				rows := q.hashRows(i, round.Mats, h)
				for _, row := range rows {
					t.leaves[h] = append(t.leaves[h], row.Digest)
				}
				r.add(rows, slices.DeleteFunc(slices.Clone(round.Mats), func(m matrix) bool { return m.LogHeight != h }))
			}
		}
		q.open(t)
	}
	b.Section("the reduced openings")
	sums := map[int][]program.Value{}
	for _, u := range r.quotients {
		if sums[u.logHeight] == nil {
			sums[u.logHeight] = make([]program.Value, len(q.bits))
		}
		for k, sum := range sums[u.logHeight] {
			x := q.point(k, u.logHeight).Scale(base.Generator())
			sums[u.logHeight][k] = b.MulAdd(b.Sub(u.claimed, u.opened[k]), b.Inv(b.Sub(u.z, x)), sum)
		}
	}
	return sums
}

// checkRows ends a run whose proof does not have rows of the matrices' widths.
func (q *queries) checkRows(commitment int, mats []matrix) {
	q.b.Advise(0, func(r *program.Run, _ []program.Block) error {
		for k, rows := range q.proof(r).FRI.Inputs[commitment].Rows {
			if !slices.EqualFunc(rows, mats, func(row []field.Elem, m matrix) bool { return len(row) == m.Width }) {
				return fmt.Errorf("%w: commitment %d, query %d", merkle.ErrRowShape, commitment, k)
			}
		}
		return nil
	})
}

// hashRows takes each query's rows of the matrices of one height as advice, and hashes them.
func (q *queries) hashRows(commitment int, mats []matrix, logHeight int) []program.Row {
	width := 0
	for _, m := range mats {
		if m.LogHeight == logHeight {
			width += m.Width
		}
	}
	rows := make([]program.Row, len(q.bits))
	for k := range rows {
		advice := q.b.Advise((width+machine.BlockLen-1)/machine.BlockLen, func(r *program.Run, out []program.Block) error {
			at := 0
			for j, row := range q.proof(r).FRI.Inputs[commitment].Rows[k] {
				if mats[j].LogHeight != logHeight {
					continue
				}
				for _, v := range row {
					out[at/machine.BlockLen][at%machine.BlockLen] = v
					at++
				}
			}
			return nil
		})
		rows[k] = q.b.HashAdvice(advice, width)
	}
	return rows
}

// add enters the claims about matrices of one height, whose columns make up the rows.
func (r *reduction) add(rows []program.Row, mats []matrix) {
	b, from := r.b, 0
	for _, m := range mergeNeighbours(mats) {
		weighed := make([]program.Value, len(rows))
		for k, row := range rows {
			weighed[k] = b.Weigh(row, from, from+m.Width, r.alpha)
		}
		for _, o := range m.Openings {
			u, exponent := r.quotientAt(m.LogHeight, extValue(o.Z)), r.exponents[m.LogHeight]
			u.claimed = b.MulAdd(b.Exp(r.alpha, uint64(exponent)), b.Horner(extValues(o.Values), r.alpha), u.claimed)
			// Weigh has already applied α^(from mod 16). The exponent is at least from.
			factor := b.Exp(r.alpha, uint64(exponent-from%machine.Rate))
			for k := range rows {
				u.opened[k] = b.MulAdd(factor, weighed[k], u.opened[k])
			}
			r.exponents[m.LogHeight] += m.Width
		}
		from += m.Width
	}
}

// mergeNeighbours makes one matrix of neighbours that are opened at the same single point. Their
// columns have consecutive powers of α, so they can be weighed together.
func mergeNeighbours(mats []matrix) (merged []matrix) {
	for _, m := range mats {
		if n := len(merged); n > 0 {
			last := &merged[n-1]
			if o := last.Openings; len(o) == 1 && len(m.Openings) == 1 && o[0].Z == m.Openings[0].Z {
				last.Width += m.Width
				last.Openings = []fri.OpeningOf[field.E]{{Z: o[0].Z, Values: slices.Concat(o[0].Values, m.Openings[0].Values)}}
				continue
			}
		}
		merged = append(merged, m)
	}
	return merged
}

func (r *reduction) quotientAt(logHeight int, z program.Value) *quotient {
	for _, u := range r.quotients {
		if u.logHeight == logHeight && u.z == z {
			return u
		}
	}
	u := &quotient{logHeight: logHeight, z: z, opened: make([]program.Value, len(r.bits))}
	r.quotients = append(r.quotients, u)
	return u
}

// point returns the element of the subgroup of order 2^logHeight at which a query reads.
func (q *queries) point(query, logHeight int) program.Value {
	return q.b.Exp(q.product(q.bits[query], base.Root, 0), 1<<(q.top()-logHeight))
}

// product multiplies root(i + 1 + shift) over the bits i that are set, as package fri does for the
// points of a bit-reversed codeword.
func (q *queries) product(bits []program.Value, root func(int) field.Elem, shift int) program.Value {
	product := program.Integer(1)
	for i, bit := range bits {
		product = q.b.Mul(product, q.b.Select(bit, program.Integer(1), program.Constant(root(i+1+shift))))
	}
	return product
}
