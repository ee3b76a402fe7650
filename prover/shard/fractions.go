//width:31

package shard

import (
	"rpp-node/prover/air"
	"rpp-node/prover/air/packet"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// addFractionOutputs makes the outputs of the lookup columns: the D coefficients of every fraction,
// those of their sum, then for each denominator its norm and its count. A message with
// count 0 is left out, whatever its denominator, because the inverse of 0 comes out as 0;
// one that counts must not have norm 0.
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
		if c.Exclusive {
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

// inverse is a^(p-2): 1/a, and 0 for 0. Both fields have p - 2 = 2^31 - 2^k - 1, so that
// the exponent is made of runs of ones.
func (g *extGraph) inverse(a air.Expr) air.Expr {
	e := g.x.Base.Modulus() - 2
	// ones(n) is a^(2^n - 1).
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

// fractionWorker fills the fraction columns of one table, and each row's sum of them in
// column 0. It belongs to one goroutine.
type fractionWorker[T field.Element] struct {
	p        *participant[T]
	table    int
	program  *packet.Program
	machine  *packet.Machine
	columns  matrix.Matrix
	periodic matrix.Matrix
}

// fillRows fills rows [from, to) and reports whether every denominator that counts had an
// inverse.
func (w *fractionWorker[T]) fillRows(from, to int) bool {
	for ; from < to; from += w.machine.Lanes() {
		n := min(w.machine.Lanes(), to-from)
		w.loadRows(from, n)
		if !w.fillPacket(from, n) {
			return false
		}
	}
	return true
}

func (w *fractionWorker[T]) fillPacket(from, n int) bool {
	d := w.p.job.Sys.Ext.D
	fractions := w.columns.Width - d // outputs
	var norm []field.Elem
	ok := true
	w.machine.Run(n, func(k int, values []field.Elem) {
		switch {
		case k < w.columns.Width:
			at := (k + d) % w.columns.Width // the sum comes last, its column first
			column := w.columns.Values[from*w.columns.Width+at:]
			for i, v := range values {
				column[i*w.columns.Width] = v
			}
		case (k-fractions-d)%2 == 0:
			norm = append(norm[:0], values...)
		default:
			for i, count := range values {
				if count != 0 && norm[i] == 0 {
					ok = false
				}
			}
		}
	})
	return ok
}
