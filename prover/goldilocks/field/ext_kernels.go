//go:build amd64 || arm64

package field

import "unsafe"

// A variant selects the kernels for an extension and a set.
type variant struct {
	d, stride int // the degree, and the number of coefficients in the element type
	lanes     int
}

func newVariant(d int) variant {
	if d > MaxDegree {
		return variant{d, WideDegree, activeLanes()}
	}
	return variant{d, MaxDegree, activeLanes()}
}

// variant returns which kernels serve x, and the number of elements in their vectors, or 0 if there are
// no kernels.
func (x *Ext) variant() (variant, int) {
	v := newVariant(x.D)
	return v, v.lanes
}

func (v variant) mul(dst, a, b *Elem, n int, s *extConstants) {
	v.product(dst, &s.addend[0], 0, a, b, n, s)
}

func (v variant) mulAdd(dst, a, b *Elem, n int, s *extConstants) {
	v.product(dst, dst, v.step(), a, b, n, s)
}

// A product with the state's matrix is the dot product of an element's coefficients with its columns.

func (v variant) affine(dst, a *Elem, n int, s *extConstants) {
	v.dots(dst, &s.addend[0], 0, a, v.stride, v.d, n, &s.matrix[0])
}

func (v variant) scaleAdd(dst, a *Elem, n int, s *extConstants) {
	v.dots(dst, dst, v.step(), a, v.stride, v.d, n, &s.matrix[0])
}

func (v variant) poly(dst, at, y *Elem, n int, s *extConstants) {
	v.ladder(dst, at, y, n)
	v.affine(dst, dst, n, s)
}

func (v variant) fold(dst, word, inv *Elem, n int, s *extConstants) {
	means, pairs, factors := unsafe.Slice(dst, n*v.stride), unsafe.Slice(word, 2*n*v.stride), unsafe.Slice(inv, n)
	for i := 0; i < n; i += scratchElements {
		mean, count := &means[i*v.stride], min(n-i, scratchElements)
		v.halves(mean, &s.scratch[0], &pairs[2*i*v.stride], &factors[i], count)
		v.scaleAdd(mean, &s.scratch[0], count, s)
	}
}
