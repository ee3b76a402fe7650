//width:31

package shard

import (
	"rpp-node/prover/air"
	"rpp-node/prover/air/packet"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// This file computes the LogUp fractions count/denominator of a table's lookups, for the 31-bit fields. A compiled
// program does all the arithmetic over the base field, including the division. For a denominator d in the extension
// field of degree D, 1/d = conjugates/norm, where conjugates is the product of d's other conjugates and the norm
// d·conjugates lies in the base field.
//
// The width directive keeps this file out of the generated copy of the package in prover/goldilocks.

// addFractionOutputs defines the outputs of the program; each assertion in the graph is one output. They are the D
// coefficients of every fraction column, the D coefficients of their sum, and then the norm and the count of each
// denominator. A message with count 0 contributes nothing, even if its denominator is 0, because inverse maps 0 to 0.
// For any other message, fillPacket checks that the norm is not 0.
func (g *lookupGraph) addFractionOutputs() {
	var total extExpr
	var checks []air.Expr
	quotient := func(count air.Expr, denominator extExpr) extExpr {
		conjugates, norm := g.norm(denominator)
		checks = append(checks, norm, count)
		return g.scale(conjugates, g.inverse(norm).Mul(count))
	}
	total = g.lift(g.b.Const(0))
	for k := range g.table.Columns {
		c := &g.table.Columns[k]
		f := g.lift(g.b.Const(0))
		if c.Exclusive { // At most one of the column's messages (Tuples) is active in a row, so one division suffices.
			d, count := g.activeBranch(c)
			f = quotient(count, d)
		} else {
			for i := range c.Tuples {
				tp := &c.Tuples[i]
				f = g.add(f, quotient(g.b.Node(tp.Count), g.denominator(c, tp)))
			}
		}
		g.assertZero(f)
		total = g.add(total, f)
	}
	g.assertZero(total)
	for _, e := range checks {
		g.b.AssertZero(e)
	}
}

// inverse returns a^(p-2), which is 1/a, and 0 for 0. Both fields have p - 2 = 2^31 - 2^k - 1, whose binary digits are
// mostly long runs of ones, so the exponent is processed one run at a time.
func (g *extGraph) inverse(a air.Expr) air.Expr {
	e := g.x.Base.Modulus() - 2
	// run(n) is a^(2^n - 1), and ones caches it.
	ones := map[int]air.Expr{1: a}
	var run func(n int) air.Expr
	run = func(n int) air.Expr {
		if v, ok := ones[n]; ok {
			return v
		}
		half := n / 2
		v := squareRepeatedly(run(half), half).Mul(run(half))
		if n%2 == 1 {
			v = squareRepeatedly(v, 1).Mul(a)
		}
		ones[n] = v
		return v
	}
	var out air.Expr
	started := false
	for bit := 31; bit >= 0; {
		if e>>bit&1 == 0 {
			if started {
				out = squareRepeatedly(out, 1)
			}
			bit--
			continue
		}
		n := 0
		for n <= bit && e>>(bit-n)&1 == 1 {
			n++
		}
		if started {
			out = squareRepeatedly(out, n).Mul(run(n))
		} else {
			out, started = run(n), true
		}
		bit -= n
	}
	return out
}

func squareRepeatedly(a air.Expr, n int) air.Expr {
	for range n {
		a = a.Square()
	}
	return a
}

// fractionWorker fills the fraction columns of one table, and each row's sum of them in column 0. Each of these columns
// takes D base-field columns of the matrix. It belongs to one goroutine.
type fractionWorker[T field.Element] struct {
	p        *participant[T]
	table    int
	program  *packet.Program
	machine  *packet.Machine
	columns  matrix.Matrix
	periodic matrix.Matrix
}

// fillRows fills rows [from, to) and reports whether every denominator with a non-zero count had an inverse.
func (w *fractionWorker[T]) fillRows(from, to int) bool {
	for ; from < to; from += w.machine.Lanes() {
		n := min(w.machine.Lanes(), to-from)
		w.loadRows(from, n)
		ok := w.fillPacket(from, n)
		if !ok {
			return false
		}
	}
	return true
}

// fillPacket is fillRows for the n rows that the machine has loaded. addFractionOutputs gives the order of the outputs.
func (w *fractionWorker[T]) fillPacket(from, n int) bool {
	d := w.p.job.Sys.Ext.D
	fractions := w.columns.Width - d // the number of outputs that are coefficients of fractions
	var norm []field.Elem
	ok := true
	// The machine calls back for each output k in order, with that output's value in each of the n rows.
	w.machine.Run(n, func(k int, values []field.Elem) {
		switch {
		case k < w.columns.Width:
			at := (k + d) % w.columns.Width // the sum is output after the fractions, but is stored before them
			column := w.columns.Values[from*w.columns.Width+at:]
			for i, v := range values {
				column[i*w.columns.Width] = v
			}
		case (k-fractions-d)%2 == 0: // a denominator's norm
			norm = append(norm[:0], values...)
		default: // the count that belongs to that norm
			for i, count := range values {
				if count != 0 && norm[i] == 0 {
					ok = false
				}
			}
		}
	})
	return ok
}
