package field

import "rpp-node/prover/platform/kernels"

// The kernels take a vector of extension elements by the address of its first coefficient.

//go:noescape
func extMul4NEON(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulAdd4NEON(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulBase4NEON(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extAffine4NEON(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extScaleAdd4NEON(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extPoly4NEON(dst, x, y *Elem, n int, s *extConstants)

//go:noescape
func extFold4NEON(dst, src, inv *Elem, n int, s *extConstants)

//go:noescape
func extMul5NEON(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulAdd5NEON(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulBase5NEON(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extAffine5NEON(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extScaleAdd5NEON(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extPoly5NEON(dst, x, y *Elem, n int, s *extConstants)

//go:noescape
func extFold5NEON(dst, src, inv *Elem, n int, s *extConstants)

//go:noescape
func extMulBinomial5NEON(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulAddBinomial5NEON(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMul8NEON(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulAdd8NEON(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulBase8NEON(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extAffine8NEON(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extScaleAdd8NEON(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extPoly8NEON(dst, x, y *Elem, n int, s *extConstants)

//go:noescape
func extFold8NEON(dst, src, inv *Elem, n int, s *extConstants)

// variant is the shape of a modulus. The two moduli of degree 5 share all kernels except those that
// multiply two vectors.
type variant int

const (
	degree4 variant = iota
	trinomial
	binomial5
	degree8
)

// neonLanes is the number of 32-bit words in a vector.
const neonLanes = 4

// variant returns which kernels serve x and the number of elements that their vectors hold, which is 0
// if there are no kernels.
func (x *Ext) variant() (variant, int) {
	switch {
	case kernels.Active() != kernels.NEON:
		return 0, 0
	case x.D == 4:
		return degree4, neonLanes
	case x.Wide():
		return degree8, neonLanes
	case x.w == 0:
		return trinomial, neonLanes
	}
	return binomial5, neonLanes
}

func (v variant) mul(dst, a, b *Elem, n int, s *extConstants) {
	switch v {
	case degree4:
		extMul4NEON(dst, a, b, n, s)
	case trinomial:
		extMul5NEON(dst, a, b, n, s)
	case binomial5:
		extMulBinomial5NEON(dst, a, b, n, s)
	case degree8:
		extMul8NEON(dst, a, b, n, s)
	}
}

func (v variant) mulAdd(dst, a, b *Elem, n int, s *extConstants) {
	switch v {
	case degree4:
		extMulAdd4NEON(dst, a, b, n, s)
	case trinomial:
		extMulAdd5NEON(dst, a, b, n, s)
	case binomial5:
		extMulAddBinomial5NEON(dst, a, b, n, s)
	case degree8:
		extMulAdd8NEON(dst, a, b, n, s)
	}
}

func (v variant) mulBase(dst, a, b *Elem, n int, s *extConstants) {
	switch v {
	case degree4:
		extMulBase4NEON(dst, a, b, n, s)
	case trinomial, binomial5:
		extMulBase5NEON(dst, a, b, n, s)
	case degree8:
		extMulBase8NEON(dst, a, b, n, s)
	}
}

func (v variant) affine(dst, a *Elem, n int, s *extConstants) {
	switch v {
	case degree4:
		extAffine4NEON(dst, a, nil, n, s)
	case trinomial, binomial5:
		extAffine5NEON(dst, a, nil, n, s)
	case degree8:
		extAffine8NEON(dst, a, nil, n, s)
	}
}

func (v variant) scaleAdd(dst, a *Elem, n int, s *extConstants) {
	switch v {
	case degree4:
		extScaleAdd4NEON(dst, a, nil, n, s)
	case trinomial, binomial5:
		extScaleAdd5NEON(dst, a, nil, n, s)
	case degree8:
		extScaleAdd8NEON(dst, a, nil, n, s)
	}
}

func (v variant) poly(dst, x, y *Elem, n int, s *extConstants) {
	switch v {
	case degree4:
		extPoly4NEON(dst, x, y, n, s)
	case trinomial, binomial5:
		extPoly5NEON(dst, x, y, n, s)
	case degree8:
		extPoly8NEON(dst, x, y, n, s)
	}
}

func (v variant) fold(dst, src, inv *Elem, n int, s *extConstants) {
	switch v {
	case degree4:
		extFold4NEON(dst, src, inv, n, s)
	case trinomial, binomial5:
		extFold5NEON(dst, src, inv, n, s)
	case degree8:
		extFold8NEON(dst, src, inv, n, s)
	}
}
