package main

import (
	"math/big"
	"math/bits"

	"rpp-node/prover/internal/asm"
	"rpp-node/prover/poseidon2/internal/plan"
)

// partialRounds works on the plan's lanes. Of a pair it keeps the sum S of this round and of the
// one before, which take turns in the pair's two rows: the next S is D² times the earlier, plus
// 2σ. A round updates the lanes by the σ of the round before while its S-box is at work.
func (n *narrow) partialRounds() {
	f := n.f
	n.round(n.rounds.element, n.enter, 8)
	// The count is the number of updates that remain, of which leave makes the last.
	later := func(parity int, last string) {
		f.JumpIf(n.count, 1, last)
		n.round(n.carried, func() laneFunc { return n.update(parity) }, 2)
		f.Advance(n.count, -1)
	}
	f.Set(n.count, "partial+40(FP)")
	f.Label("partial")
	later(1, "odd")
	later(0, "even")
	f.I("JMP %s", f.L("partial"))
	f.Label("odd")
	n.each(func() { n.leave(1) })
	f.I("JMP %s", f.L("left"))
	f.Label("even")
	n.each(func() { n.leave(0) })
	f.Label("left")
}

// carry passes a row to the next partial round. x must depend on every use of the row's old value.
func (n *narrow) carry(x *asm.Value, row int) {
	if register := n.held[row]; register != nil {
		n.m.Assign(register, x)
	} else {
		n.store(x, row)
	}
}

// carried is a row that the previous partial round has passed on.
func (n *narrow) carried(row int) *asm.Value {
	if register := n.held[row]; register != nil {
		return register
	}
	return n.load(row)
}

// A laneFunc stores what a lane adds to a round's sum, and returns it.
type laneFunc func(*plan.Lane) *asm.Value

// round begins its lanes pace cycles apart.
func (n *narrow) round(element func(int) *asm.Value, lanes func() laneFunc, pace int) {
	n.each(func() {
		y, lane := n.sbox(element(0), 0), lanes()
		rest := n.sum(len(n.Lanes), func(i int) *asm.Value {
			n.m.Begin(i * pace)
			return lane(&n.Lanes[i])
		})
		n.carry(n.m.Minus(rest, y), 0) // its entry is -2
		n.carry(n.m.Plus(rest, y), sigmaRow)
	})
	n.f.Advance(n.constants, plan.ConstantBytes)
}

func (n *narrow) sum(count int, term func(i int) *asm.Value) *asm.Value {
	if n.estimates() {
		return n.estimatedSum(count, term)
	}
	sum := term(0)
	for i := 1; i < count; i++ {
		sum = n.m.Plus(sum, term(i))
	}
	return sum
}

// enter makes a pair's earlier sum what would have led to its difference.
func (n *narrow) enter() laneFunc {
	return func(l *plan.Lane) *asm.Value {
		x := n.rounds.element(l.Plus)
		if l.Pair() {
			y := n.rounds.element(l.Minus)
			n.store(n.times(n.m.Do(asm.Sub, x, y), 1<<l.D.Shift, l.D.Num), l.Minus)
			x = n.m.Plus(x, y)
		}
		n.store(x, l.Plus)
		return x
	}
}

// rowOf is where a lane stands in rounds of a parity.
func rowOf(l *plan.Lane, parity int) int {
	if l.Pair() && parity == 1 {
		return l.Minus
	}
	return l.Plus
}

func (n *narrow) update(parity int) laneFunc {
	once := n.carried(sigmaRow)
	twice := n.m.Plus(once, once)
	return func(l *plan.Lane) *asm.Value {
		sigma, with := once, n.m.Plus
		if l.Pair() {
			sigma = twice
		}
		if l.Negative {
			with = n.m.Minus
		}
		if n.unreduced(l) {
			with = func(x, y *asm.Value) *asm.Value { return n.m.Do(asm.Add, x, y) }
		}
		x := with(sigma, n.scale(n.load(rowOf(l, parity)), l))
		n.store(x, rowOf(l, parity))
		return x
	}
}

// leave is the last update, after a number of rounds with the given parity. A pair's difference
// is D times its earlier sum.
func (n *narrow) leave(parity int) {
	lane := n.update(parity)
	for i := range n.Lanes {
		l := &n.Lanes[i]
		n.m.Begin(i * 8)
		reduce := func(x *asm.Value) *asm.Value {
			if n.unreduced(l) {
				return n.m.Reduce(n.m.Reduce(x))
			}
			return x
		}
		if l.Pair() {
			a := n.times(reduce(lane(l)), 1, 2)
			b := n.times(reduce(n.load(rowOf(l, 1-parity))), l.D.Num, 2<<l.D.Shift)
			n.store(n.m.Plus(a, b), l.Plus)
			n.store(n.m.Minus(a, b), l.Minus)
		} else if x := lane(l); n.unreduced(l) {
			n.store(reduce(x), l.Plus)
		}
	}
	if first := n.held[0]; first != nil {
		n.store(first, 0)
	}
	n.rounds.whole()
}

// doubledUpTo is the largest factor for which sums are cheaper than a product.
const doubledUpTo = 16

// scale multiplies by the size of a lane's factor. A shift adds plan.Excess.
func (n *narrow) scale(x *asm.Value, l *plan.Lane) *asm.Value {
	m := n.m
	switch {
	case l.Kind == plan.Keep:
		return x
	case l.Kind == plan.Shift:
		low := m.Do(asm.MulLow, m.Missing(x, n.constant(1<<l.Shift-1)), n.constant(n.P()>>l.Shift))
		return m.Do(asm.Add, m.ShiftRight(x, l.Shift), low)
	case l.Factor > 2 && n.estimates():
		return n.multiple(x, l)
	case l.Factor > doubledUpTo:
		return n.times(x, int64(l.Factor), 1)
	}
	y := x
	for bit := bits.Len64(l.Factor) - 2; bit >= 0; bit-- {
		if y = m.Plus(y, y); l.Factor>>bit&1 == 1 {
			y = m.Plus(y, x)
		}
	}
	return y
}

// times is x·num/den, for x in [-p, p).
func (n *narrow) times(x *asm.Value, num, den int64) *asm.Value {
	p := new(big.Int).SetUint64(n.P())
	word := new(big.Int).ModInverse(big.NewInt(den), p)
	word.Mul(word, big.NewInt(num<<32)).Mod(word, p)
	return n.m.Product(x, func(x *asm.Value, mul func(a, b *asm.Value) *asm.Value) *asm.Value {
		return mul(x, n.constant(word.Uint64()))
	})
}
