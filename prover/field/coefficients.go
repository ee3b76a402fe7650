//width:31

package field

import "unsafe"

// The operations in this file depend on the number of coefficients or on the modulus.

// Sub returns a - b.
func (x Arithmetic[T]) Sub(a, b T) (r T) {
	f := x.Base
	r[0], r[1], r[2], r[3], r[4] = f.Sub(a[0], b[0]), f.Sub(a[1], b[1]), f.Sub(a[2], b[2]), f.Sub(a[3], b[3]), f.Sub(a[4], b[4])
	for i := MaxDegree; i < len(r); i++ {
		r[i] = f.Sub(a[i], b[i])
	}
	return r
}

// MulBase returns a·b for b in the base field.
func (x Arithmetic[T]) MulBase(a T, b Elem) (r T) {
	f := x.Base
	r[0], r[1], r[2], r[3], r[4] = f.Mul(a[0], b), f.Mul(a[1], b), f.Mul(a[2], b), f.Mul(a[3], b), f.Mul(a[4], b)
	for i := MaxDegree; i < len(r); i++ {
		r[i] = f.Mul(a[i], b)
	}
	return r
}

// MulTo sets r = a·b, any of which may be the same. Long chains of products are twice as
// fast without the copies of Mul.
func (x Arithmetic[T]) MulTo(r, a, b *T) {
	pr, pa, pb := unsafe.Pointer(r), unsafe.Pointer(a), unsafe.Pointer(b)
	switch {
	case len(*r) == WideDegree:
		x.ext.mul8((*E8)(pr), (*E8)(pa), (*E8)(pb))
	case x.D == 4:
		x.ext.mul4((*E)(pr), (*E)(pa), (*E)(pb))
	case x.ext.w == 0:
		x.ext.mulTrinomial((*E)(pr), (*E)(pa), (*E)(pb))
	default:
		x.ext.mul5((*E)(pr), (*E)(pa), (*E)(pb))
	}
}

// Frobenius returns a^(p^k), for k below D.
func (x Arithmetic[T]) Frobenius(a T, k int) (r T) {
	f, images := x.Base, &x.ext.frob[k]
	m := f.m()
	for e := range x.D {
		var sum uint64
		for i := range x.D {
			sum = below(sum+prod(images[i][e], a[i]), m)
		}
		r[e] = f.reduce(sum)
	}
	return r
}

// timesX multiplies a by X, using X^D = W or, for the trinomial, X^5 = 1 - X^2.
func (x Arithmetic[T]) timesX(a *T) {
	var top Elem
	for i := range x.D {
		(*a)[i], top = top, (*a)[i]
	}
	if w, ok := x.ext.Binomial(); ok {
		(*a)[0] = x.Base.Mul(top, w)
	} else {
		(*a)[0], (*a)[2] = top, x.Base.Sub((*a)[2], top)
	}
}

// Sub returns a - b.
func (x *Ext) Sub(a, b E) E {
	f := x.Base
	return E{f.Sub(a[0], b[0]), f.Sub(a[1], b[1]), f.Sub(a[2], b[2]), f.Sub(a[3], b[3]), f.Sub(a[4], b[4])}
}

// MulBase returns a·b for b in the base field.
func (x *Ext) MulBase(a E, b Elem) E {
	f := x.Base
	return E{f.Mul(a[0], b), f.Mul(a[1], b), f.Mul(a[2], b), f.Mul(a[3], b), f.Mul(a[4], b)}
}

// MulTo sets r = a·b, any of which may be the same. Long chains of products are twice as
// fast without the copies of Mul.
func (x *Ext) MulTo(r, a, b *E) {
	switch {
	case x.D == 4:
		x.mul4(r, a, b)
	case x.w == 0:
		x.mulTrinomial(r, a, b)
	case x.D == 5:
		x.mul5(r, a, b)
	default:
		panic(ErrElementType)
	}
}
