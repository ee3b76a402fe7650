package field

import "rpp-node/prover/platform/kernels"

// The kernels compute what kernels_amd64.go describes, but add advances by addStep bytes after each element.

//go:noescape
func vectorNEON(op int, dst, a, b *Elem, n int)

//go:noescape
func extMulNEON(degree int, dst, add *Elem, addStep int, a, b *Elem, n int)

//go:noescape
func extMulBaseNEON(degree int, dst, a, b *Elem, n int)

//go:noescape
func extHalvesNEON(degree int, mean, slope, word, inv *Elem, n int)

//go:noescape
func extLadderNEON(degree int, dst, at, y *Elem, n int)

// rowDotsNEON takes rows that have skip bytes between them.
//
//go:noescape
func rowDotsNEON(degree int, dst, add *Elem, addStep int, rows *Elem, skip, width, n int, factors *prepared)

// rowSumNEON takes one list of weights.
//
//go:noescape
func rowSumNEON(acc *Elem, width int, rows *Elem, stride, n int, weights *[stripRows]Elem)

// lanesNEON is the most elements that a kernel takes at a time. It is known to internal/gen.
const lanesNEON = 4

// activeLanes is the number of elements in a vector of the active set, or 0 if it has no kernels.
func activeLanes() int {
	if kernels.Active() == kernels.NEON {
		return lanesNEON
	}
	return 0
}

func runVector(_, op int, dst, a, b *Elem, n int) { vectorNEON(op, dst, a, b, n) }

// step is the addStep for consecutive elements.
func (v variant) step() int { return v.stride * WordBytes }

func (v variant) product(dst, add *Elem, addStep int, a, b *Elem, n int, _ *extConstants) {
	extMulNEON(v.d, dst, add, addStep, a, b, n)
}

func (v variant) mulBase(dst, a, b *Elem, n int, _ *extConstants) { extMulBaseNEON(v.d, dst, a, b, n) }

func (v variant) halves(mean, slope, word, inv *Elem, n int) {
	extHalvesNEON(v.d, mean, slope, word, inv, n)
}

func (v variant) ladder(dst, at, y *Elem, n int) { extLadderNEON(v.d, dst, at, y, n) }

func (v variant) dots(dst, add *Elem, addStep int, rows *Elem, stride, width, n int, factors *prepared) {
	rowDotsNEON(v.d, dst, add, addStep, rows, (stride-width)*WordBytes, width, n, factors)
}

func (s *RowSumOf[T]) sumStrip(_, width int, rows *Elem, stride, n int) {
	for k := range s.weights {
		rowSumNEON(&s.acc[k*s.padded], width, rows, stride*WordBytes, n, &s.weights[k])
	}
}
