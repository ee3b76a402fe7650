package main

import (
	"rpp-node/prover/internal/asm"
	"rpp-node/prover/poseidon2/internal/plan"
)

// wrapped has the full rounds on amd64. A sum that is reduced takes three instructions, so the matrix
// is applied twice without any reduction: to the words, whose sums wrap around, and to estimates of
// 16 bits (plan.EstimateBits). The second says which multiple of p to take from the first.
//
// Between rounds the rows have the blocks' products with M4 and the sums over the blocks, of words
// and of estimates. Elements j and j+2 of a block have their estimates in the halves of one word.
type wrapped struct{ *narrow }

// Rows of the scratch, behind those of narrow.
const (
	estimateSumsRow = sigmaRow + 1
	estimatesRow    = estimateSumsRow + 2
)

// inOrder is the order in which the elements of a block are worked on.
var inOrder = [4]int{0, 2, 1, 3}

// swapHalves is the order of bytes that exchanges the halves of each word.
var swapHalves = [4]uint32{0x01000302, 0x05040706, 0x09080b0a, 0x0d0c0f0e}

// elements returns the elements after the matrix and a round's constants, in (-0.61p, 0.61p).
func (w wrapped) elements(constant func(row int) *asm.Value) func(i int) *asm.Value {
	m, estimates := w.m, map[int]*asm.Value{}
	return func(i int) *asm.Value {
		k := plan.EstimateWord(i)
		if estimates[k] == nil {
			e := m.Do(asm.AddHalves, w.load(estimatesRow+k), m.Operand(w.row(estimateSumsRow+k%2)))
			estimates[k] = m.Do(asm.AddHalves, e, constant(w.Width+k))
		}
		var quotient *asm.Value
		if i%4 < 2 {
			quotient = m.Do(asm.MulHighHalves, estimates[k], w.constant(1<<(16-plan.EstimateBits)))
		} else {
			quotient = m.ShiftRight(estimates[k], 16+plan.EstimateBits)
		}
		multiple := m.Do(asm.MulLow, quotient, m.P)
		x := m.Do(asm.Add, m.Do(asm.Add, w.load(i), m.Operand(w.row(sumsRow+i%4))), constant(i))
		return m.Do(asm.Sub, x, multiple)
	}
}

// estimate packs the estimates of two words in (-p, p).
func (w wrapped) estimate(low, high *asm.Value) *asm.Value {
	m := w.m
	scale := (1<<(31+plan.EstimateBits) + w.P()/2) / w.P()
	return m.Do(asm.MulRoundHalves, m.Do(asm.BlendHighHalves, m.ShiftRight(low, 16), high), w.constant(scale<<16|scale))
}

// external applies the matrix to inputs in (-p, p), which begin so many cycles apart.
func (w wrapped) external(input func(i int) *asm.Value, pace int) {
	m := w.m
	add := func(x, y *asm.Value) *asm.Value { return m.Do(asm.Add, x, y) }
	halves := func(x, y *asm.Value) *asm.Value { return m.Do(asm.AddHalves, x, y) }
	swapped := func(x *asm.Value) *asm.Value {
		if w.swap != nil {
			return m.Do(asm.ShuffleBytes, x, w.swap)
		}
		return m.Do(asm.ShuffleBytes, x, m.Operand(w.fixed.Lanes(swapHalves[:]...)))
	}
	for i := 0; i < w.Width; i += 4 {
		var x [4]*asm.Value
		for n, j := range inOrder {
			m.Begin((i + n) * pace)
			x[j] = input(i + j)
		}
		even, odd := w.estimate(x[0], x[2]), w.estimate(x[1], x[3])
		x01, x23 := add(x[0], x[1]), add(x[2], x[3])
		all := add(x01, x23)
		more1, more3 := add(all, x[1]), add(all, x[3])
		w.store(add(more1, x01), i)
		w.store(add(more1, add(x[2], x[2])), i+1)
		w.store(add(more3, x23), i+2)
		w.store(add(more3, add(x[0], x[0])), i+3)

		pairs := halves(even, odd)
		more := halves(halves(pairs, odd), swapped(pairs))
		w.store(halves(more, pairs), estimatesRow+i/2)
		w.store(halves(more, swapped(halves(even, even))), estimatesRow+i/2+1)
	}
	sum := func(op asm.Op, from, step, to int) {
		s := w.load(from)
		for b := 1; b < w.Width/4; b++ {
			s = m.Do(op, s, m.Operand(w.row(from+b*step)))
		}
		w.store(s, to)
	}
	m.Begin(w.Width * pace)
	for j := range 2 {
		sum(asm.AddHalves, estimatesRow+j, 2, estimateSumsRow+j)
	}
	for j := range 4 {
		sum(asm.Add, j, 4, sumsRow+j)
	}
}

func (w wrapped) first() { w.external(w.load, 3) }

// full exchanges the two middle lanes of every four: see asm.Modular.Crossed.
func (w wrapped) full() {
	element := w.elements(w.roundConstant)
	pace := 9
	if w.Degree == 7 {
		pace = 11 // This S-box has twice as many products, so its chains begin further apart.
	}
	w.external(func(i int) *asm.Value { return w.m.Crossed(element(i), w.power) }, pace)
}

func (w wrapped) element(i int) *asm.Value { return w.m.Canonical(w.elements(w.noConstant)(i)) }

// noConstant stands for constants that are zero.
func (w wrapped) noConstant(i int) *asm.Value {
	word, estimate := w.Estimated(0)
	if i < w.Width {
		return w.constant(uint64(word))
	}
	return w.constant(uint64(estimate<<16 | estimate))
}

func (w wrapped) whole() {
	for i := 0; i < w.Width; i += 4 {
		for j := range 2 {
			w.store(w.estimate(w.load(i+j), w.load(i+j+2)), estimatesRow+i/2+j)
		}
	}
	zero := w.m.LoadConstant(w.fixed.At(0))
	for _, row := range []int{sumsRow, sumsRow + 1, sumsRow + 2, sumsRow + 3, estimateSumsRow, estimateSumsRow + 1} {
		w.store(zero, row)
	}
}

// afterRound is a row of states as they are after one full round.
func (w wrapped) afterRound(row int) *asm.Value {
	return w.m.LoadBy("VPSHUFD $0xd8,", w.row(row))
}

func (w wrapped) constantRows() int { return w.Width * 3 / 2 }
