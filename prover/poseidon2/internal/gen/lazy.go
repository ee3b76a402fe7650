package main

import (
	"math"
	"math/bits"

	"rpp-node/prover/internal/asm"
	"rpp-node/prover/poseidon2/internal/plan"
)

// In the partial rounds on amd64, a lane stays unreduced if its next value fits a word whatever it is
// now, and lanes are added up by their estimates, as in the full rounds.

// unreduced reports whether a lane may be any word.
func (n *narrow) unreduced(l *plan.Lane) bool {
	const anyWord = 1 << 32
	p := float64(n.P())
	switch {
	case !n.estimates() || l.Negative:
		return false
	case l.Kind == plan.Shift:
		return math.Ldexp(anyWord-p, -int(l.Shift))+2*p < anyWord
	case l.Kind == plan.Scale && l.Factor > 2:
		_, _, most := n.quotientBy(l.Factor, anyWord)
		return (most+1)*p < anyWord
	}
	return false
}

// quotientBy says how the upper half of a word x below a bound gives x·factor/p, or less: by the
// upper half of its product with a multiplier, shifted. The remainder is below most·p.
func (n *narrow) quotientBy(factor uint64, bound float64) (multiplier uint64, shift uint, most float64) {
	shift = uint(16 - bits.Len64(factor<<32/n.P()))
	multiplier = factor << (32 + shift) / n.P()
	dropped := float64(factor) * (1 << 16) / float64(n.P())
	return multiplier, shift, 1 + dropped + math.Ldexp(bound, -32-int(shift))
}

// lessMultiple takes from a sum that has wrapped around the multiple of p that the upper half of
// x, times factor, stands for.
func (n *narrow) lessMultiple(sum, x *asm.Value, factor uint64) *asm.Value {
	m := n.m
	multiplier, shift, _ := n.quotientBy(factor, 0)
	q := m.ShiftRight(m.Do(asm.MulHighHalves, x, n.constant(multiplier<<16)), 16+shift)
	return m.Do(asm.Sub, sum, m.Do(asm.MulLow, q, m.P))
}

// multiple is x times a lane's factor: unreduced if the lane is.
func (n *narrow) multiple(x *asm.Value, l *plan.Lane) *asm.Value {
	y := n.lessMultiple(n.m.Do(asm.MulLow, x, n.constant(l.Factor)), x, l.Factor)
	if n.unreduced(l) {
		return y
	}
	if _, _, most := n.quotientBy(l.Factor, float64(n.P())); most > 2 {
		panic("the quotient is too coarse")
	}
	return n.m.Reduce(y)
}

// estimatedSum adds up any words. The mean of their upper halves, taken in a tree, is too large
// by at most a half on each level.
func (n *narrow) estimatedSum(count int, term func(i int) *asm.Value) *asm.Value {
	m, levels := n.m, bits.Len(uint(count-1))
	var tree func(from, size int) (sum, mean *asm.Value)
	tree = func(from, size int) (sum, mean *asm.Value) {
		if size == 1 {
			x := term(from)
			return x, x
		}
		sum, mean = tree(from, size/2)
		if from+size/2 >= count {
			return sum, m.ShiftRight(mean, 1)
		}
		otherSum, otherMean := tree(from+size/2, size/2)
		return m.Do(asm.Add, sum, otherSum), m.Do(asm.MeanHalves, mean, otherMean)
	}
	sum, mean := tree(0, 1<<levels)
	mean = m.Do(asm.SubHalvesToZero, mean, n.constant(uint64(levels+1)/2<<16))
	return m.Reduce(n.lessMultiple(sum, mean, 1<<levels))
}
