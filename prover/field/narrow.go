package field

// This file has the forms of the generic types and methods for elements of type E.

// FromBase embeds a base element.
func (x *Ext) FromBase(a Elem) E { return E{a} }

// One is the extension's one.
func (x *Ext) One() E { return E{x.Base.one} }

// Monomial is X^i, for i below D.
func (x *Ext) Monomial(i int) E {
	var r E
	r[i] = x.Base.one
	return r
}

// Add returns a + b.
func (x *Ext) Add(a, b E) (r E) {
	x.AddTo(&r, &a, &b)
	return r
}

// AddTo sets r = a + b, any of which may be the same.
func (x *Ext) AddTo(r, a, b *E) {
	f := x.Base
	for i := range r {
		r[i] = f.Add(a[i], b[i])
	}
}

// Neg returns -a.
func (x *Ext) Neg(a E) E { return x.Sub(E{}, a) }

// AddBase returns a + b for b in the base field.
func (x *Ext) AddBase(a E, b Elem) E { a[0] = x.Base.Add(a[0], b); return a }

// SubBase returns a - b for b in the base field.
func (x *Ext) SubBase(a E, b Elem) E { a[0] = x.Base.Sub(a[0], b); return a }

// Mul returns a·b.
func (x *Ext) Mul(a, b E) (r E) {
	x.MulTo(&r, &a, &b)
	return r
}

// Exp returns a^n.
func (x *Ext) Exp(a E, n uint64) E { return Over[E](x).Exp(a, n) }

// Exp2 returns a^(2^k).
func (x *Ext) Exp2(a E, k int) E { return Over[E](x).Exp2(a, k) }

// Frobenius returns a^(p^k), for k below D.
func (x *Ext) Frobenius(a E, k int) E { return Over[E](x).Frobenius(a, k) }

// Inv returns 1/a, and 0 for 0.
func (x *Ext) Inv(a E) E { return Over[E](x).Inv(a) }

// Powers returns 1, base, …, base^(n-1).
func (x *Ext) Powers(base E, n int) []E { return Over[E](x).Powers(base, n) }

// FromBasis returns Σ X^i·c[i] for extension elements c.
func (x *Ext) FromBasis(c []E) E { return Over[E](x).FromBasis(c) }

// MulVec sets dst[i] = a[i]·b[i].
func (x *Ext) MulVec(dst, a, b []E) { Over[E](x).MulVec(dst, a, b) }
