package integer

import (
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

// Relation is a linear equation between integers of any lengths:
//
//	Σ Terms[i].Weight·x[i] + Plus = 0
//
// It holds exactly, not modulo anything, provided that each limb is below 2^16. So nothing
// overflows: of 8 limbs on both sides, a sum of 2^128 has no solution. Comparisons are
// relations with an integer for the difference:
//
//	rest = balance - amount - fee, and balance suffices:  {{1}, {-1}, {-1}, {-1}}  balance, rest, amount, fee
//	next = nonce + 1:                                     {{1}, {-1}}, -1          next, nonce
//	3·signed > 2·total:                                   {{3}, {-2}, {-1}}, -1    signed, total, rest
//	hours = ⌊seconds/3600⌋:                               {{1}, {-3600}, {-1}}     seconds, hours, rest
//	                                 and rest < 3600:     {{1}, {1}}, -3599        rest, slack
//	a total over up to 128 rows:                          {{1, 128}, {-1}}         limb sums, total
type Relation struct {
	Terms []Term
	Plus  int64
}

// Term is a weighted integer.
type Term struct {
	Weight int64
	// Rows is not 0 for an integer whose limbs are sums of so many limbs, without
	// carries, as a column collects them from row to row.
	Rows int64
}

const (
	base     = 1 << gadget.LimbBits
	carryMax = base / 4 // carries that are asked for are below it, even their sum
)

// carry is what is known of the carry out of a limb: one of so many values from low on.
type carry struct {
	low, values int64
	asked       bool // else a constraint of degree 2 tells the values from others
	last        bool // of those whose sum is asked for
}

// carries says what is known of the carry out of each limb of integers with so many. From the
// last there is none. With
//
//	e = Σ weight·limb + carry in,  e = 2^16·carry out   modulo p
//
// both sides stay so small, for every value that the carries can have by their constraint
// or question, that the equation holds in the integers. It panics if they don't: weights
// are constants of the circuit.
func (r *Relation) carries(limbs []int) []carry {
	out := make([]carry, slices.Max(limbs))
	free := int64(0) // what the sum of carries asked for may still grow by
	var low, high int64
	for i := range out {
		for k, t := range r.Terms {
			if i < limbs[k] {
				limbMax := t.Weight * max(t.Rows, 1) * (base - 1)
				low, high = low+min(limbMax, 0), high+max(limbMax, 0)
			}
		}
		if i == 0 {
			low, high = low+r.Plus, high+r.Plus
		}
		c := carry{values: 1}
		if i < len(out)-1 { // e is a multiple of 2^16 between low and high
			c.low = (low + base - 1) >> gadget.LimbBits
			c.values = high>>gadget.LimbBits - c.low + 1
		}
		allowed := c.values
		if c.asked = c.values > 2; c.asked {
			allowed = carryMax
		}
		if c.values > carryMax ||
			max(high-c.low*base, (c.low+allowed-1)*base-low) >= int64(gadget.Field.Modulus()) {
			panic("integer: with these weights, the relation could hold modulo p without holding over the integers")
		}
		out[i] = c
		low, high = c.low, c.low+c.values-1
	}
	for i := len(out) - 1; i >= 0; i-- {
		if c := &out[i]; c.asked {
			c.last = free < c.values
			if c.last {
				free = carryMax
			}
			free -= c.values - 1
		}
	}
	return out
}

var baseInverse = gadget.Field.Inv(gadget.Field.FromUint(base))

func lengths[T any](integers [][]T) []int {
	n := make([]int, len(integers))
	for i, x := range integers {
		n[i] = len(x)
	}
	return n
}

// Assert demands the relation between integers, one for each term, where real is 1. Carries
// of two values cost nothing. Those of more are asked for as limbs, and so is four times the
// sum of several: none of them can be 2^14 or more.
func (r Relation) Assert(b *air.Builder, real air.Expr, integers ...[]air.Expr) {
	sum, in := b.Const(0), b.Elem(gadget.Field.FromInt(r.Plus))
	var questions []air.Expr
	carries := r.carries(lengths(integers))
	for i, c := range carries {
		for k, t := range r.Terms {
			if i < len(integers[k]) {
				in = in.Add(integers[k][i].Mul(b.Elem(gadget.Field.FromInt(t.Weight))))
			}
		}
		if i < len(carries)-1 {
			in = in.Mul(b.Elem(baseInverse))
		}
		above := in.Sub(b.Elem(gadget.Field.FromInt(c.low)))
		if !c.asked {
			b.When(real, func() { // §G8
				if c.values == 1 {
					b.AssertZero(above)
				} else {
					b.AssertBool(above)
				}
			})
			continue
		}
		questions, sum = append(questions, above), sum.Add(above)
		if c.last {
			questions, sum = append(questions, sum.Scale(base/carryMax)), b.Const(0)
		}
	}
	Ask(b, real, questions...) // §G9
}

// Relate records the questions that Assert asks where real is 1.
func (r *Recorder) Relate(relation Relation, integers ...[]field.Elem) {
	f := gadget.Field
	sum, in := field.Elem(0), f.FromInt(relation.Plus)
	var questions []field.Elem
	for i, c := range relation.carries(lengths(integers)) {
		for k, t := range relation.Terms {
			if i < len(integers[k]) {
				in = f.Add(in, f.Mul(integers[k][i], f.FromInt(t.Weight)))
			}
		}
		in = f.Mul(in, baseInverse)
		if !c.asked {
			continue
		}
		above := f.Sub(in, f.FromInt(c.low))
		questions, sum = append(questions, above), f.Add(sum, above)
		if c.last {
			questions, sum = append(questions, f.Mul(sum, f.FromUint(base/carryMax))), 0
		}
	}
	r.Ask(questions...)
}
