package field

import "rpp-node/prover/platform/kernels"

//go:generate go run ./internal/gen

// The vector kernels run one operation on n elements. The binary operations are numbered first. The
// scalar operations follow, and read one element at b.
//
//go:noescape
func vectorAVX2(op int, dst, a, b *Elem, n int)

//go:noescape
func vectorAVX512(op int, dst, a, b *Elem, n int)

// The kernels for an extension take its degree and n elements of its element type. The address add
// advances by addStep bytes after each vector, so a step of 0 adds the same vector throughout.

// extMul sets dst[i] = add[i] + a[i]·b[i]. It overwrites up to 15 vectors at scratch.
//
//go:noescape
func extMulAVX2(degree int, dst, add *Elem, addStep int, a, b *Elem, n int, scratch *Elem)

//go:noescape
func extMulAVX512(degree int, dst, add *Elem, addStep int, a, b *Elem, n int, scratch *Elem)

// extMulBase sets dst[i] = a[i]·b[i] for b in the base field.
//
//go:noescape
func extMulBaseAVX2(degree int, dst, a, b *Elem, n int)

//go:noescape
func extMulBaseAVX512(degree int, dst, a, b *Elem, n int)

// extHalves sets mean[i] = (lo + hi)/2 and slope[i] = (lo - hi)·inv[i] for the elements lo and hi at 2i
// and 2i+1 of word.
//
//go:noescape
func extHalvesAVX2(degree int, mean, slope, word, inv *Elem, n int)

//go:noescape
func extHalvesAVX512(degree int, mean, slope, word, inv *Elem, n int)

// extLadder sets coefficient j of dst[i] to y[i]·at[i]^j.
//
//go:noescape
func extLadderAVX2(degree int, dst, at, y *Elem, n int)

//go:noescape
func extLadderAVX512(degree int, dst, at, y *Elem, n int)

// rowDots sets dst[i] = add[i] + Σ factors[c]·rows[i][c] for n rows that lie stride bytes apart. The width
// is at least 2 and at most dotColumns. There are as many factors for each column as the degree, and one
// more follows them. The address add advances by addStep bytes after each vector.
//
//go:noescape
func rowDotsAVX2(degree int, dst, add *Elem, addStep int, rows *Elem, stride, width, n int, factors *prepared)

//go:noescape
func rowDotsAVX512(degree int, dst, add *Elem, addStep int, rows *Elem, stride, width, n int, factors *prepared)

// rowSum adds Σ weights[k][r]·rows[r][c] over n rows, which lie stride bytes apart, to acc[k][c] for each k
// below count. The lists acc[k] lie accStride bytes apart. It prefetches what lies ahead bytes after each load.
//
//go:noescape
func rowSumAVX2(acc *Elem, accStride, width int, rows *Elem, stride, n int, weights *[stripRows]Elem, count, ahead int)

//go:noescape
func rowSumAVX512(acc *Elem, accStride, width int, rows *Elem, stride, n int, weights *[stripRows]Elem, count, ahead int)

const lanesAVX2, lanesAVX512 = 4, 8

// activeLanes is the number of elements in a vector of the active set, or 0 if it has no kernels.
func activeLanes() int {
	switch kernels.Active() {
	case kernels.AVX512:
		return lanesAVX512
	case kernels.AVX2:
		return lanesAVX2
	}
	return 0
}

func runVector(lanes, op int, dst, a, b *Elem, n int) {
	if lanes == lanesAVX512 {
		vectorAVX512(op, dst, a, b, n)
	} else {
		vectorAVX2(op, dst, a, b, n)
	}
}

// step is the size of a vector of extension elements, in bytes.
func (v variant) step() int { return v.lanes * v.stride * WordBytes }

func (v variant) product(dst, add *Elem, addStep int, a, b *Elem, n int, s *extConstants) {
	if v.lanes == lanesAVX512 {
		extMulAVX512(v.d, dst, add, addStep, a, b, n, &s.scratch[0])
	} else {
		extMulAVX2(v.d, dst, add, addStep, a, b, n, &s.scratch[0])
	}
}

func (v variant) mulBase(dst, a, b *Elem, n int, _ *extConstants) {
	if v.lanes == lanesAVX512 {
		extMulBaseAVX512(v.d, dst, a, b, n)
	} else {
		extMulBaseAVX2(v.d, dst, a, b, n)
	}
}

func (v variant) ladder(dst, at, y *Elem, n int) {
	if v.lanes == lanesAVX512 {
		extLadderAVX512(v.d, dst, at, y, n)
	} else {
		extLadderAVX2(v.d, dst, at, y, n)
	}
}

func (v variant) halves(mean, slope, word, inv *Elem, n int) {
	if v.lanes == lanesAVX512 {
		extHalvesAVX512(v.d, mean, slope, word, inv, n)
	} else {
		extHalvesAVX2(v.d, mean, slope, word, inv, n)
	}
}

func (v variant) dots(dst, add *Elem, addStep int, rows *Elem, stride, width, n int, factors *prepared) {
	if v.lanes == lanesAVX512 {
		rowDotsAVX512(v.d, dst, add, addStep, rows, stride*WordBytes, width, n, factors)
	} else {
		rowDotsAVX2(v.d, dst, add, addStep, rows, stride*WordBytes, width, n, factors)
	}
}

// cachedStrip is the largest strip, in bytes, that is prefetched whole while the one before it is summed.
const cachedStrip = 32 << 10

func (s *RowSumOf[T]) sumStrip(lanes, width int, rows *Elem, stride, n int) {
	ahead := stripRows * stride * WordBytes
	if ahead > cachedStrip {
		ahead = 128
	}
	if lanes == lanesAVX512 {
		rowSumAVX512(&s.acc[0], s.padded*WordBytes, width, rows, stride*WordBytes, n, &s.weights[0], len(s.weights), ahead)
	} else {
		rowSumAVX2(&s.acc[0], s.padded*WordBytes, width, rows, stride*WordBytes, n, &s.weights[0], len(s.weights), ahead)
	}
}
