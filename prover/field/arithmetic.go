package field

import (
	"errors"
	"unsafe"
)

// Arithmetic is an extension together with the type T of its elements. It has the methods of Ext
// for every degree. It is a small value, so pass it by copy.
//
// The length of T is a constant in each instantiation, so the compiler removes the branches and
// loops that only the other element type needs.
type Arithmetic[T Element] struct {
	Base *Field
	D    int
	ext  *Ext
}

// ErrElementType refuses an element type that does not fit the extension.
var ErrElementType = errors.New("field: use the element type E8 for extensions of degree 8, and E for the others")

// Holds reports whether T is the element type of x.
func Holds[T Element](x *Ext) bool { return x.Wide() == (Stride[T]() == WideDegree) }

// Over returns the arithmetic of x. It panics unless T is E8 for a Wide extension, or E for any
// other.
func Over[T Element](x *Ext) Arithmetic[T] {
	if !Holds[T](x) {
		panic(ErrElementType)
	}
	return Arithmetic[T]{x.Base, x.D, x}
}

// Ext returns the extension.
func (x Arithmetic[T]) Ext() *Ext { return x.ext }

// FromBase embeds a base element.
func (x Arithmetic[T]) FromBase(a Elem) (r T) { r[0] = a; return r }

// Zero returns the extension's zero.
func (x Arithmetic[T]) Zero() (r T) { return r }

// One returns the extension's one.
func (x Arithmetic[T]) One() (r T) { r[0] = x.Base.one; return r }

// Monomial returns X^i, for i below D.
func (x Arithmetic[T]) Monomial(i int) (r T) { r[i] = x.Base.one; return r }

// Add returns a + b.
func (x Arithmetic[T]) Add(a, b T) (r T) {
	x.AddTo(&r, &a, &b)
	return r
}

// AddTo sets r = a + b, any of which may be the same.
func (x Arithmetic[T]) AddTo(r, a, b *T) {
	f := x.Base
	for i := range len(*r) {
		(*r)[i] = f.Add((*a)[i], (*b)[i])
	}
}

// Sub returns a - b.
func (x Arithmetic[T]) Sub(a, b T) (r T) {
	f := x.Base
	r[0], r[1], r[2], r[3], r[4] = f.Sub(a[0], b[0]), f.Sub(a[1], b[1]), f.Sub(a[2], b[2]), f.Sub(a[3], b[3]), f.Sub(a[4], b[4])
	for i := MaxDegree; i < len(r); i++ {
		r[i] = f.Sub(a[i], b[i])
	}
	return r
}

// Neg returns -a.
func (x Arithmetic[T]) Neg(a T) T {
	var zero T
	return x.Sub(zero, a)
}

// AddBase returns a + b for b in the base field.
func (x Arithmetic[T]) AddBase(a T, b Elem) T { a[0] = x.Base.Add(a[0], b); return a }

// SubBase returns a - b for b in the base field.
func (x Arithmetic[T]) SubBase(a T, b Elem) T { a[0] = x.Base.Sub(a[0], b); return a }

// MulBase returns a·b for b in the base field.
func (x Arithmetic[T]) MulBase(a T, b Elem) (r T) {
	f := x.Base
	r[0], r[1], r[2], r[3], r[4] = f.Mul(a[0], b), f.Mul(a[1], b), f.Mul(a[2], b), f.Mul(a[3], b), f.Mul(a[4], b)
	for i := MaxDegree; i < len(r); i++ {
		r[i] = f.Mul(a[i], b)
	}
	return r
}

// Mul returns a·b.
func (x Arithmetic[T]) Mul(a, b T) (r T) {
	x.MulTo(&r, &a, &b)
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

// Square returns a².
func (x Arithmetic[T]) Square(a T) T { return x.Mul(a, a) }

// Exp returns a^n.
func (x Arithmetic[T]) Exp(a T, n uint64) T {
	r := x.One()
	for ; n > 0; n >>= 1 {
		if n&1 == 1 {
			x.MulTo(&r, &r, &a)
		}
		x.MulTo(&a, &a, &a)
	}
	return r
}

// Exp2 returns a^(2^k).
func (x Arithmetic[T]) Exp2(a T, k int) T {
	for range k {
		x.MulTo(&a, &a, &a)
	}
	return a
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

// Inv returns 1/a, and 0 for 0. With r = 1 + p + … + p^(D-1), a^r lies in the base
// field and a^(r-1) is a product of conjugates (Itoh and Tsujii).
func (x Arithmetic[T]) Inv(a T) T {
	conj := x.Frobenius(a, 1)
	for k := 2; k < x.D; k++ {
		conj = x.Mul(conj, x.Frobenius(a, k))
	}
	norm := x.Mul(a, conj)
	return x.MulBase(conj, x.Base.Inv(norm[0]))
}

// Powers returns 1, base, …, base^(n-1).
func (x Arithmetic[T]) Powers(base T, n int) []T {
	out := make([]T, n)
	x.fillPowers(out, base)
	return out
}

func (x Arithmetic[T]) fillPowers(out []T, base T) {
	const first = 16
	n, acc := len(out), x.One()
	for i := range min(n, first) {
		out[i] = acc
		x.MulTo(&acc, &acc, &base)
	}
	for have := first; have < n; have *= 2 { // acc is base^have
		x.ScaleVec(out[have:min(2*have, n)], acc, out[:min(have, n-have)])
		acc = x.Square(acc)
	}
}

// FromBasis returns Σ X^i·c[i] for extension elements c: how an extension column is
// put together again from its D committed base columns, opened at a point of the
// extension.
func (x Arithmetic[T]) FromBasis(c []T) (r T) {
	for i := len(c) - 1; i >= 0; i-- {
		x.timesX(&r)
		x.AddTo(&r, &r, &c[i])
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
