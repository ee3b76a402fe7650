package field

// Vectors of extension elements keep the layout []T everywhere; the kernels take it apart
// into a vector for each coefficient and put it together again, which costs a third of a
// multiplication. All slices of a call have the lengths that the operation says, any
// length; dst may be one of the operands.

// factor sets the state's matrix to that of multiplication by a.
func (x Arithmetic[T]) factor(s *extState[T], a T) {
	for j := range x.D {
		s.setColumn(x.D, j, &a)
		x.timesX(&a)
	}
}

// mulAddTo sets r = add + a·b. It takes pointers, because copying an element just after its coefficients
// were written costs more than the arithmetic.
func (x Arithmetic[T]) mulAddTo(r, add, a, b *T) {
	var product T
	x.MulTo(&product, a, b)
	x.AddTo(r, add, &product)
}

// MulVec sets dst[i] = a[i]·b[i].
func (x Arithmetic[T]) MulVec(dst, a, b []T) {
	dst, b = dst[:len(a)], b[:len(a)]
	v, lanes := x.ext.variant()
	if lanes == 0 {
		for i := range a {
			x.MulTo(&dst[i], &a[i], &b[i])
		}
		return
	}
	var s extState[T]
	x.prepare(&s)
	for len(a) >= lanes {
		n := min(len(a)&-lanes, extStretch)
		v.mul(&dst[0][0], &a[0][0], &b[0][0], n, &s.extConstants)
		dst, a, b = dst[n:], a[n:], b[n:]
	}
	if len(a) > 0 {
		d, p, q := [vectorWords]T{}, part(a), part(b)
		v.mul(&d[0][0], &p[0][0], &q[0][0], lanes, &s.extConstants)
		copy(dst, d[:])
	}
}

// part is a vector that begins with the elements of a.
func part[T any](a []T) (v [vectorWords]T) {
	copy(v[:], a)
	return v
}

// MulAddVec sets dst[i] += a[i]·b[i].
func (x Arithmetic[T]) MulAddVec(dst, a, b []T) {
	dst, b = dst[:len(a)], b[:len(a)]
	v, lanes := x.ext.variant()
	if lanes == 0 {
		for i := range a {
			x.mulAddTo(&dst[i], &dst[i], &a[i], &b[i])
		}
		return
	}
	var s extState[T]
	x.prepare(&s)
	for len(a) >= lanes {
		n := min(len(a)&-lanes, extStretch)
		v.mulAdd(&dst[0][0], &a[0][0], &b[0][0], n, &s.extConstants)
		dst, a, b = dst[n:], a[n:], b[n:]
	}
	if len(a) > 0 {
		d, p, q := part(dst), part(a), part(b)
		v.mulAdd(&d[0][0], &p[0][0], &q[0][0], lanes, &s.extConstants)
		copy(dst, d[:])
	}
}

// MulBaseVec sets dst[i] = a[i]·b[i] for b in the base field.
func (x Arithmetic[T]) MulBaseVec(dst, a []T, b []Elem) {
	dst, b = dst[:len(a)], b[:len(a)]
	v, lanes := x.ext.variant()
	if lanes == 0 {
		for i := range a {
			for e := range len(a[i]) {
				dst[i][e] = x.Base.Mul(a[i][e], b[i])
			}
		}
		return
	}
	var s extState[T]
	x.prepare(&s)
	for len(a) >= lanes {
		n := min(len(a)&-lanes, extStretch)
		v.mulBase(&dst[0][0], &a[0][0], &b[0], n, &s.extConstants)
		dst, a, b = dst[n:], a[n:], b[n:]
	}
	if len(a) > 0 {
		d, p, q := [vectorWords]T{}, part(a), part(b)
		v.mulBase(&d[0][0], &p[0][0], &q[0], lanes, &s.extConstants)
		copy(dst, d[:])
	}
}

// ScaleVec sets dst[i] = factor·a[i].
func (x Arithmetic[T]) ScaleVec(dst []T, factor T, a []T) {
	var zero T
	x.AffineVec(dst, zero, factor, a)
}

// AffineVec sets dst[i] = add + factor·a[i].
func (x Arithmetic[T]) AffineVec(dst []T, add, factor T, a []T) {
	dst = dst[:len(a)]
	v, lanes := x.ext.variant()
	if lanes == 0 {
		for i := range a {
			x.mulAddTo(&dst[i], &add, &factor, &a[i])
		}
		return
	}
	var s extState[T]
	x.prepare(&s)
	x.factor(&s, factor)
	s.setAddend(&add)
	for len(a) >= lanes {
		n := min(len(a)&-lanes, extStretch)
		v.affine(&dst[0][0], &a[0][0], n, &s.extConstants)
		dst, a = dst[n:], a[n:]
	}
	if len(a) > 0 {
		d, p := [vectorWords]T{}, part(a)
		v.affine(&d[0][0], &p[0][0], lanes, &s.extConstants)
		copy(dst, d[:])
	}
}

// ScaleAddVec sets dst[i] += factor·a[i].
func (x Arithmetic[T]) ScaleAddVec(dst []T, factor T, a []T) {
	dst = dst[:len(a)]
	v, lanes := x.ext.variant()
	if lanes == 0 {
		for i := range a {
			x.mulAddTo(&dst[i], &dst[i], &factor, &a[i])
		}
		return
	}
	var s extState[T]
	x.prepare(&s)
	x.factor(&s, factor)
	for len(a) >= lanes {
		n := min(len(a)&-lanes, extStretch)
		v.scaleAdd(&dst[0][0], &a[0][0], n, &s.extConstants)
		dst, a = dst[n:], a[n:]
	}
	if len(a) > 0 {
		d, p := part(dst), part(a)
		v.scaleAdd(&d[0][0], &p[0][0], lanes, &s.extConstants)
		copy(dst, d[:])
	}
}

// FoldVec sets dst[i] = (lo + hi)/2 + factor·(lo - hi)·inv[i] for the neighbours lo and hi
// at 2i and 2i+1 of word. dst may be word itself.
func (x Arithmetic[T]) FoldVec(dst, word []T, factor T, inv []Elem) {
	dst, word = dst[:len(inv)], word[:2*len(inv)]
	v, lanes := x.ext.variant()
	if lanes == 0 {
		f := x.Base
		var mean, slope T
		for i := range dst {
			for e := range x.D {
				lo, hi := word[2*i][e], word[2*i+1][e]
				mean[e], slope[e] = f.Mul(f.Add(lo, hi), f.half), f.Mul(f.Sub(lo, hi), inv[i])
			}
			x.mulAddTo(&dst[i], &mean, &factor, &slope)
		}
		return
	}
	var s extState[T]
	x.prepare(&s)
	x.factor(&s, factor)
	for len(inv) >= lanes {
		n := min(len(inv)&-lanes, extStretch)
		v.fold(&dst[0][0], &word[0][0], &inv[0], n, &s.extConstants)
		dst, word, inv = dst[n:], word[2*n:], inv[n:]
	}
	if len(inv) > 0 {
		var d [vectorWords]T
		var w [2 * vectorWords]T
		copy(w[:], word)
		p := part(inv)
		v.fold(&d[0][0], &w[0][0], &p[0], lanes, &s.extConstants)
		copy(dst, d[:])
	}
}
