package field

import "rpp-node/prover/platform/kernels"

// The kernels take a vector of extension elements by the address of its first coefficient.

//go:noescape
func extMul4AVX2(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulAdd4AVX2(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulBase4AVX2(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extAffine4AVX2(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extScaleAdd4AVX2(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extPoly4AVX2(dst, x, y *Elem, n int, s *extConstants)

//go:noescape
func extFold4AVX2(dst, src, inv *Elem, n int, s *extConstants)

//go:noescape
func extMul5AVX2(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulAdd5AVX2(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulBase5AVX2(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extAffine5AVX2(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extScaleAdd5AVX2(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extPoly5AVX2(dst, x, y *Elem, n int, s *extConstants)

//go:noescape
func extFold5AVX2(dst, src, inv *Elem, n int, s *extConstants)

//go:noescape
func extMulBinomial5AVX2(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulAddBinomial5AVX2(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMul8AVX2(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulAdd8AVX2(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulBase8AVX2(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extAffine8AVX2(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extScaleAdd8AVX2(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extPoly8AVX2(dst, x, y *Elem, n int, s *extConstants)

//go:noescape
func extFold8AVX2(dst, src, inv *Elem, n int, s *extConstants)

//go:noescape
func extMul4AVX512(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulAdd4AVX512(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulBase4AVX512(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extAffine4AVX512(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extScaleAdd4AVX512(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extPoly4AVX512(dst, x, y *Elem, n int, s *extConstants)

//go:noescape
func extFold4AVX512(dst, src, inv *Elem, n int, s *extConstants)

//go:noescape
func extMul5AVX512(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulAdd5AVX512(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulBase5AVX512(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extAffine5AVX512(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extScaleAdd5AVX512(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extPoly5AVX512(dst, x, y *Elem, n int, s *extConstants)

//go:noescape
func extFold5AVX512(dst, src, inv *Elem, n int, s *extConstants)

//go:noescape
func extMulBinomial5AVX512(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulAddBinomial5AVX512(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMul8AVX512(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulAdd8AVX512(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extMulBase8AVX512(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extAffine8AVX512(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extScaleAdd8AVX512(dst, a, b *Elem, n int, s *extConstants)

//go:noescape
func extPoly8AVX512(dst, x, y *Elem, n int, s *extConstants)

//go:noescape
func extFold8AVX512(dst, src, inv *Elem, n int, s *extConstants)

// variant is a set of kernels and the shape of a modulus. The two moduli of degree 5 share all
// kernels except those that multiply two vectors.
type variant int

const (
	degree4AVX2 variant = iota
	trinomialAVX2
	binomial5AVX2
	degree8AVX2
	degree4AVX512
	trinomialAVX512
	binomial5AVX512
	degree8AVX512
)

// variant returns which kernels serve x and the number of elements that their vectors
// hold, 0 if there are none.
func (x *Ext) variant() (variant, int) {
	var v variant
	switch {
	case x.D == 4:
		v = degree4AVX2
	case x.Wide():
		v = degree8AVX2
	case x.w == 0:
		v = trinomialAVX2
	default:
		v = binomial5AVX2
	}
	switch kernels.Active() {
	case kernels.AVX512:
		return v + degree4AVX512, 16
	case kernels.AVX2:
		return v, 8
	}
	return v, 0
}

func (v variant) mul(dst, a, b *Elem, n int, s *extConstants) {
	switch v {
	case degree4AVX2:
		extMul4AVX2(dst, a, b, n, s)
	case trinomialAVX2:
		extMul5AVX2(dst, a, b, n, s)
	case binomial5AVX2:
		extMulBinomial5AVX2(dst, a, b, n, s)
	case degree8AVX2:
		extMul8AVX2(dst, a, b, n, s)
	case degree4AVX512:
		extMul4AVX512(dst, a, b, n, s)
	case trinomialAVX512:
		extMul5AVX512(dst, a, b, n, s)
	case binomial5AVX512:
		extMulBinomial5AVX512(dst, a, b, n, s)
	case degree8AVX512:
		extMul8AVX512(dst, a, b, n, s)
	}
}

func (v variant) mulAdd(dst, a, b *Elem, n int, s *extConstants) {
	switch v {
	case degree4AVX2:
		extMulAdd4AVX2(dst, a, b, n, s)
	case trinomialAVX2:
		extMulAdd5AVX2(dst, a, b, n, s)
	case binomial5AVX2:
		extMulAddBinomial5AVX2(dst, a, b, n, s)
	case degree8AVX2:
		extMulAdd8AVX2(dst, a, b, n, s)
	case degree4AVX512:
		extMulAdd4AVX512(dst, a, b, n, s)
	case trinomialAVX512:
		extMulAdd5AVX512(dst, a, b, n, s)
	case binomial5AVX512:
		extMulAddBinomial5AVX512(dst, a, b, n, s)
	case degree8AVX512:
		extMulAdd8AVX512(dst, a, b, n, s)
	}
}

func (v variant) mulBase(dst, a, b *Elem, n int, s *extConstants) {
	switch v {
	case degree4AVX2:
		extMulBase4AVX2(dst, a, b, n, s)
	case trinomialAVX2, binomial5AVX2:
		extMulBase5AVX2(dst, a, b, n, s)
	case degree8AVX2:
		extMulBase8AVX2(dst, a, b, n, s)
	case degree4AVX512:
		extMulBase4AVX512(dst, a, b, n, s)
	case trinomialAVX512, binomial5AVX512:
		extMulBase5AVX512(dst, a, b, n, s)
	case degree8AVX512:
		extMulBase8AVX512(dst, a, b, n, s)
	}
}

func (v variant) affine(dst, a *Elem, n int, s *extConstants) {
	switch v {
	case degree4AVX2:
		extAffine4AVX2(dst, a, nil, n, s)
	case trinomialAVX2, binomial5AVX2:
		extAffine5AVX2(dst, a, nil, n, s)
	case degree8AVX2:
		extAffine8AVX2(dst, a, nil, n, s)
	case degree4AVX512:
		extAffine4AVX512(dst, a, nil, n, s)
	case trinomialAVX512, binomial5AVX512:
		extAffine5AVX512(dst, a, nil, n, s)
	case degree8AVX512:
		extAffine8AVX512(dst, a, nil, n, s)
	}
}

func (v variant) scaleAdd(dst, a *Elem, n int, s *extConstants) {
	switch v {
	case degree4AVX2:
		extScaleAdd4AVX2(dst, a, nil, n, s)
	case trinomialAVX2, binomial5AVX2:
		extScaleAdd5AVX2(dst, a, nil, n, s)
	case degree8AVX2:
		extScaleAdd8AVX2(dst, a, nil, n, s)
	case degree4AVX512:
		extScaleAdd4AVX512(dst, a, nil, n, s)
	case trinomialAVX512, binomial5AVX512:
		extScaleAdd5AVX512(dst, a, nil, n, s)
	case degree8AVX512:
		extScaleAdd8AVX512(dst, a, nil, n, s)
	}
}

func (v variant) poly(dst, x, y *Elem, n int, s *extConstants) {
	switch v {
	case degree4AVX2:
		extPoly4AVX2(dst, x, y, n, s)
	case trinomialAVX2, binomial5AVX2:
		extPoly5AVX2(dst, x, y, n, s)
	case degree8AVX2:
		extPoly8AVX2(dst, x, y, n, s)
	case degree4AVX512:
		extPoly4AVX512(dst, x, y, n, s)
	case trinomialAVX512, binomial5AVX512:
		extPoly5AVX512(dst, x, y, n, s)
	case degree8AVX512:
		extPoly8AVX512(dst, x, y, n, s)
	}
}

func (v variant) fold(dst, src, inv *Elem, n int, s *extConstants) {
	switch v {
	case degree4AVX2:
		extFold4AVX2(dst, src, inv, n, s)
	case trinomialAVX2, binomial5AVX2:
		extFold5AVX2(dst, src, inv, n, s)
	case degree8AVX2:
		extFold8AVX2(dst, src, inv, n, s)
	case degree4AVX512:
		extFold4AVX512(dst, src, inv, n, s)
	case trinomialAVX512, binomial5AVX512:
		extFold5AVX512(dst, src, inv, n, s)
	case degree8AVX512:
		extFold8AVX512(dst, src, inv, n, s)
	}
}
