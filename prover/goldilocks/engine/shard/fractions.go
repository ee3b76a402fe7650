package shard

import (
	"rpp-node/prover/goldilocks/air"
	"rpp-node/prover/goldilocks/air/packet"
	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/goldilocks/matrix"
)

// This file computes the LogUp fractions count/denominator of a table's lookups, for Goldilocks. For a denominator d in
// the extension field of degree D, 1/d = conjugates/norm, where conjugates is the product of d's other conjugates and
// the norm d·conjugates lies in the base field.
//
// An inverse by exponentiation takes over 70 products in this field. The compiled program therefore leaves the
// divisions to fractionWorker, which inverts the norms of many rows together, for three products each.

// fractionsAreDivisions says that the CPU does not run the same program as a GPU.
const fractionsAreDivisions = false

// addFractionOutputs defines the outputs of the program. For each denominator, they are its norm, its count,
// and the D coefficients of the numerator, which is the fraction times the norm.
func (g *lookupGraph) addFractionOutputs() {
	output := func(count air.Expr, denominator extExpr) {
		conjugates, norm := g.norm(denominator)
		g.assertZero(append(extExpr{norm, count}, g.scale(conjugates, count)...))
	}
	for k := range g.table.Columns {
		c := &g.table.Columns[k]
		if c.Exclusive {
			denominator, count := g.activeBranch(c)
			output(count, denominator)
			continue
		}
		for i := range c.Tuples {
			output(g.b.Node(c.Tuples[i].Count), g.denominator(c, &c.Tuples[i]))
		}
	}
}

// The outputs of one denominator, in order.
const (
	normOutput = iota
	countOutput
	numeratorOutput
)

// batchNorms is the target number of norms in one batch inversion. It is enough to amortise the inversion, and the
// batch's outputs still fit in the cache.
const batchNorms = 1 << 10

// fractionWorker fills the fraction columns of one table, and each row's sum of them in
// column 0. It belongs to one goroutine.
type fractionWorker[T field.Element] struct {
	p        *participant[T]
	table    int
	program  *packet.Program
	machine  *packet.Machine
	columns  matrix.Matrix
	periodic matrix.Matrix

	// outputs has a row for each kind of output, with the values of one denominator after another.
	outputs matrix.Matrix
	sums    []field.Elem // the coefficients of one column, and of all columns so far
}

// fillRows fills rows [from, to), a power of two of them, and reports whether every denominator with a non-zero count
// had an inverse. A message with count 0 is left out, whatever its denominator.
func (w *fractionWorker[T]) fillRows(from, to int) bool {
	kinds := numeratorOutput + w.p.x.D
	denominators, n := w.program.Outputs()/kinds, to-from
	for n > w.machine.LeastLanes() && n*denominators > batchNorms {
		n /= 2
	}
	if w.outputs.Width != n*denominators {
		w.outputs, w.sums = matrix.New(kinds, n*denominators), make([]field.Elem, 2*w.p.x.D*n)
	}
	for ; from < to; from += n {
		for at := 0; at < n; at += w.machine.Lanes() {
			lanes, kind, place := min(w.machine.Lanes(), n-at), 0, at
			w.loadRows(from+at, lanes)
			w.machine.Run(lanes, func(_ int, values []field.Elem) {
				copy(w.outputs.Row(kind)[place:], values)
				kind++
				if kind == kinds {
					kind, place = 0, place+n
				}
			})
		}
		ok := w.divide()
		if !ok {
			return false
		}
		w.store(w.columns.Rows(from, from+n))
	}
	return true
}

// divide replaces the numerators by the fractions. It returns false if a denominator with a non-zero count is zero.
func (w *fractionWorker[T]) divide() bool {
	f, norms, counts := w.p.x.Base, w.outputs.Row(normOutput), w.outputs.Row(countOutput)
	for i, norm := range norms {
		if norm == 0 && counts[i] != 0 {
			return false
		}
	}
	f.BatchInv(norms)
	for e := range w.p.x.D {
		numerators := w.outputs.Row(numeratorOutput + e)
		f.MulVec(numerators, numerators, norms)
	}
	return true
}

// store adds up the fractions of each column and of each row, and writes the sums to the rows.
func (w *fractionWorker[T]) store(rows matrix.Matrix) {
	f, d, n := w.p.x.Base, w.p.x.D, rows.Height()
	column, total := w.sums[:d*n], w.sums[d*n:]
	write := func(k int, coefficients []field.Elem) {
		for e := range d {
			cells := rows.Values[k*d+e:]
			for r, v := range coefficients[e*n:][:n] {
				cells[r*rows.Width] = v
			}
		}
	}
	clear(total)
	at := 0
	for k, c := range w.p.job.Sys.Layout.Tables[w.table].Columns {
		denominators := len(c.Tuples)
		if c.Exclusive {
			denominators = 1
		}
		clear(column)
		for range denominators {
			for e := range d {
				f.AddVec(column[e*n:][:n], column[e*n:][:n], w.outputs.Row(numeratorOutput + e)[at:][:n])
			}
			at += n
		}
		f.AddVec(total, total, column)
		write(k+1, column)
	}
	write(0, total)
}
