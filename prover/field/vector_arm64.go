package field

import "rpp-node/prover/platform/kernels"

//go:noescape
func addVecNEON(dst, a, b *Elem, n int, p, mu uint32)

//go:noescape
func subVecNEON(dst, a, b *Elem, n int, p, mu uint32)

//go:noescape
func mulVecNEON(dst, a, b *Elem, n int, p, mu uint32)

//go:noescape
func scaleVecNEON(dst, a *Elem, n int, s, smu, p, mu uint32)

//go:noescape
func addScalarVecNEON(dst, a *Elem, n int, s, smu, p, mu uint32)

//go:noescape
func rsubScalarVecNEON(dst, a *Elem, n int, s, smu, p, mu uint32)

//go:noescape
func mulAddVecNEON(dst, a *Elem, n int, s, smu, p, mu uint32)

//go:noescape
func dotVecNEON(dst *[8]uint64, a, b *Elem, n int, p, mu uint32)

// stretch is the number of elements that one call of a kernel works on. It keeps a call short, because the
// garbage collector cannot stop a kernel.
const stretch = 1 << 15

// binaryKernel runs one of the kernels on two vectors and reports whether there is one.
func (f *Field) binaryKernel(op binaryOp, dst, a, b []Elem) bool {
	if kernels.Active() != kernels.NEON {
		return false
	}
	for len(a) > 0 {
		n := min(len(a), stretch)
		switch d, x, y := &dst[0], &a[0], &b[0]; op {
		case opAdd:
			addVecNEON(d, x, y, n, f.p, f.mu)
		case opSub:
			subVecNEON(d, x, y, n, f.p, f.mu)
		case opMul:
			mulVecNEON(d, x, y, n, f.p, f.mu)
		}
		dst, a, b = dst[n:], a[n:], b[n:]
	}
	return true
}

// scalarKernel runs one of the kernels on a vector and an element and reports whether there is one.
func (f *Field) scalarKernel(op scalarOp, dst, a []Elem, s Elem) bool {
	if kernels.Active() != kernels.NEON {
		return false
	}
	w, wmu := uint32(s), uint32(s)*f.mu
	for len(a) > 0 {
		n := min(len(a), stretch)
		switch d, x := &dst[0], &a[0]; op {
		case opScale:
			scaleVecNEON(d, x, n, w, wmu, f.p, f.mu)
		case opAddScalar:
			addScalarVecNEON(d, x, n, w, wmu, f.p, f.mu)
		case opRSubScalar:
			rsubScalarVecNEON(d, x, n, w, wmu, f.p, f.mu)
		case opMulAdd:
			mulAddVecNEON(d, x, n, w, wmu, f.p, f.mu)
		}
		dst, a = dst[n:], a[n:]
	}
	return true
}

// dotKernel returns Σ a[i]·b[i], and whether there is a kernel. Each of the kernel's sums is below p·2^32.
func (f *Field) dotKernel(a, b []Elem) (Elem, bool) {
	if kernels.Active() != kernels.NEON {
		return 0, false
	}
	var total uint64
	for len(a) > 0 {
		n := min(len(a), stretch)
		var sums [8]uint64
		dotVecNEON(&sums, &a[0], &b[0], n, f.p, f.mu)
		for _, s := range sums {
			total = below(total+s, f.m())
		}
		a, b = a[n:], b[n:]
	}
	return f.reduce(total), true
}
