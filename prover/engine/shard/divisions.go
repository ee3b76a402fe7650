package shard

import (
	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// In the LogUp lookup argument, each message that a row sends or receives contributes a fraction count/denominator, and
// the fractions must cancel. This file writes a table's fractions as expressions that include the divisions, so that
// each row can be computed by itself. fractionProgram (lookups.go) compiles them.
//
// The program computes over the base field, but a denominator d lies in the extension field of degree D. The program
// therefore uses 1/d = conjugates/norm, where conjugates is the product of d's other conjugates. The norm d·conjugates
// lies in the base field, so it can be inverted there. Complex numbers do the same: 1/(a+bi) = (a-bi)/(a²+b²).

// addDivisionOutputs defines the outputs of the program. In the graph, an output is marked by asserting that it is
// zero, but nothing checks these assertions. For D = 4 and a table with two fraction columns, the outputs are:
//
//	output       value                                      column of the permutation trace
//	0-3          coefficients of the first fraction column  4-7
//	4-7          coefficients of the second                 8-11
//	8-11         coefficients of their sum                  0-3
//	12, 13, ...  norm and count of each division            none: they reveal a division by zero
//
// A lookup message with count 0 contributes nothing, even if its denominator is 0, because inverse maps 0 to 0.
func (g *lookupGraph) addDivisionOutputs() {
	var normsAndCounts []air.Expr
	divide := func(count air.Expr, denominator extExpr) extExpr {
		conjugates, norm := g.norm(denominator)
		normsAndCounts = append(normsAndCounts, norm, count)
		return g.scale(conjugates, g.inverse(norm).Mul(count))
	}
	total := g.lift(g.b.Const(0))
	for k := range g.table.Columns {
		c := &g.table.Columns[k]
		f := g.lift(g.b.Const(0))
		if c.Exclusive { // At most one of the column's messages (Tuples) is active in a row, so one division suffices.
			d, count := g.activeBranch(c)
			f = divide(count, d)
		} else {
			for i := range c.Tuples {
				tp := &c.Tuples[i]
				f = g.add(f, divide(g.b.Node(tp.Count), g.denominator(c, tp)))
			}
		}
		g.assertZero(f)
		total = g.add(total, f)
	}
	g.assertZero(total)
	for _, e := range normsAndCounts {
		g.b.AssertZero(e)
	}
}

// inverse returns a^(p-2), which is 1/a, and 0 for 0. In all our fields, the binary digits of p-2 are mostly long
// runs of ones, so this is square-and-multiply with one step for a whole run. For BabyBear, the digits are 111, 0 and
// 27 ones, and the steps give a^7, a^14 and (a^14)^(2^27) · a^(2^27 - 1).
func (g *extGraph) inverse(a air.Expr) air.Expr {
	exponent := g.x.Base.Modulus() - 2
	isOne := func(bit int) bool { return (exponent>>bit)&1 == 1 }

	// powerOfRun(n) is a^(2^n - 1), whose exponent is a run of n ones.
	cache := map[int]air.Expr{1: a}
	var powerOfRun func(n int) air.Expr
	powerOfRun = func(n int) air.Expr {
		if v, ok := cache[n]; ok {
			return v
		}
		if shorter, ok := cache[n-1]; ok {
			cache[n] = shorter.Square().Mul(a)
			return cache[n]
		}
		half := n / 2
		v := squareRepeatedly(powerOfRun(half), half).Mul(powerOfRun(half))
		if n%2 == 1 {
			v = squareRepeatedly(v, 1).Mul(a)
		}
		cache[n] = v
		return v
	}

	var power air.Expr // a to the power of the digits read so far
	started := false   // whether the leading one has been read
	for bit := 8*field.WordBytes - 1; bit >= 0; {
		if !isOne(bit) {
			if started {
				power = squareRepeatedly(power, 1)
			}
			bit--
			continue
		}
		ones := 0 // the length of the run that begins at bit
		for ones <= bit && isOne(bit-ones) {
			ones++
		}
		if started {
			power = squareRepeatedly(power, ones).Mul(powerOfRun(ones))
		} else {
			power, started = powerOfRun(ones), true
		}
		bit -= ones
	}
	return power
}

func squareRepeatedly(a air.Expr, n int) air.Expr {
	for range n {
		a = a.Square()
	}
	return a
}
