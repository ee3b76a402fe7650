package main

import "rpp-node/prover/internal/asm"

// reduced has NEON's full rounds, which reduce every sum. Between them a state is as it is before
// the sums over its blocks are added.
type reduced struct{ *narrow }

func (r reduced) first() { r.external(r.load) }

func (r reduced) full() {
	r.external(func(i int) *asm.Value { return r.sbox(r.element(i), i) })
}

func (r reduced) element(i int) *asm.Value {
	return r.m.Plus(r.load(i), r.m.Operand(r.row(sumsRow+i%4)))
}

func (r reduced) whole() {
	zero := r.m.Load(r.fixed.At(0))
	for j := range 4 {
		r.store(zero, sumsRow+j)
	}
}

func (r reduced) afterRound(row int) *asm.Value { return r.load(row) }

func (r reduced) constantRows() int { return r.Width }

// external multiplies each block of four inputs by M4, and adds the blocks up.
func (r reduced) external(input func(i int) *asm.Value) {
	plus := r.m.Plus
	for i := 0; i < r.Width; i += 4 {
		x0, x1, x2, x3 := input(i), input(i+1), input(i+2), input(i+3)
		output := func(j int, y *asm.Value) {
			r.store(y, i+j)
			if i > 0 {
				y = plus(y, r.m.Operand(r.row(growingRow+j)))
			}
			if i+4 < r.Width {
				r.store(y, growingRow+j)
			} else {
				r.store(y, sumsRow+j)
			}
		}
		x01, x23 := plus(x0, x1), plus(x2, x3)
		all := plus(x01, x23)
		more1, more3 := plus(all, x1), plus(all, x3)
		output(0, plus(more1, x01))
		output(1, plus(more1, plus(x2, x2)))
		output(2, plus(more3, x23))
		output(3, plus(more3, plus(x0, x0)))
	}
}
