package field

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

// Holds reports whether T is the element type of x.
func Holds[T Element](x *Ext) bool { return x.Wide() == (Stride[T]() == WideDegree) }

// Over returns the arithmetic of x. It panics unless T is EWide for a Wide extension, or E for any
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

// Neg returns -a.
func (x Arithmetic[T]) Neg(a T) T {
	var zero T
	return x.Sub(zero, a)
}

// AddBase returns a + b for b in the base field.
func (x Arithmetic[T]) AddBase(a T, b Elem) T { a[0] = x.Base.Add(a[0], b); return a }

// SubBase returns a - b for b in the base field.
func (x Arithmetic[T]) SubBase(a T, b Elem) T { a[0] = x.Base.Sub(a[0], b); return a }

// Mul returns a·b.
func (x Arithmetic[T]) Mul(a, b T) (r T) {
	x.MulTo(&r, &a, &b)
	return r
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

func findExt(f *Field, d int, among ...*Ext) *Ext {
	for _, x := range among {
		if x.Base == f && x.D == d {
			return x
		}
	}
	return nil
}

func newExt[T Element](f *Field, d int, w uint64) *Ext {
	ext := &Ext{Base: f, D: d, w: f.FromUint(w)}
	x := Over[T](ext)
	step := x.Monomial(1) // X^(p^k)
	xp := x.Exp(step, uint64(f.p))
	for k := range d {
		power := x.One()
		for i := range d {
			copy(ext.frob[k][i][:], Parts(&power))
			power = x.Mul(power, step)
		}
		step = x.Frobenius(xp, k)
	}
	return ext
}

// Wide reports whether the elements of x are EWide and not E.
func (x *Ext) Wide() bool { return x.D > MaxDegree }

// Binomial returns W if the modulus of x is X^D - W. The result ok is false for the trinomial.
func (x *Ext) Binomial() (w Elem, ok bool) { return x.w, x.w != 0 }
