//width:31

package field

// The products in this file set r = a·b, and any of the three may be the same element.

func prod(a, b Elem) uint64 { return uint64(a) * uint64(b) }

// mul4 multiplies modulo X^4 - W. A sum of four products of reduced words fits 64 bits.
func (x *Ext) mul4(r, a, b *E) {
	f := x.Base
	w := uint64(x.w)
	a0, a1, a2, a3 := uint64(a[0]), uint64(a[1]), uint64(a[2]), uint64(a[3])
	b0, b1, b2, b3 := uint64(b[0]), uint64(b[1]), uint64(b[2]), uint64(b[3])
	c4 := uint64(f.reduce(a1*b3 + a2*b2 + a3*b1))
	c5 := uint64(f.reduce(a2*b3 + a3*b2))
	c6 := uint64(f.reduce(a3 * b3))
	r0 := f.reduce(a0*b0 + w*c4)
	r1 := f.reduce(a0*b1 + a1*b0 + w*c5)
	r2 := f.reduce(a0*b2 + a1*b1 + a2*b0 + w*c6)
	r3 := f.reduce(a0*b3 + a1*b2 + a2*b1 + a3*b0)
	*r = E{r0, r1, r2, r3}
}

// mulTrinomial multiplies modulo X^5 + X^2 - 1, so that X^5 = 1 - X^2, X^6 = X - X^3,
// X^7 = X^2 - X^4 and X^8 = X^3 + X^2 - 1: coefficients of the product are sums of five
// products with the coefficients of b and four differences of them.
func (x *Ext) mulTrinomial(r, a, b *E) {
	f := x.Base
	m := f.m()
	a0, a1, a2, a3, a4 := uint64(a[0]), uint64(a[1]), uint64(a[2]), uint64(a[3]), uint64(a[4])
	b0, b1, b2, b3, b4 := uint64(b[0]), uint64(b[1]), uint64(b[2]), uint64(b[3]), uint64(b[4])
	b14 := f.Sub(b[1], b[4])
	b03, b42, b314 := uint64(f.Sub(b[0], b[3])), uint64(f.Sub(b[4], b[2])), uint64(f.Sub(b[3], b14))
	e := uint64(b14)
	r0 := f.reduce(below(a0*b0+a1*b4+a2*b3+a3*b2, m) + a4*e)
	r1 := f.reduce(below(a0*b1+a1*b0+a2*b4+a3*b3, m) + a4*b2)
	r2 := f.reduce(below(a0*b2+a1*e+a2*b03+a3*b42, m) + a4*b314)
	r3 := f.reduce(below(a0*b3+a1*b2+a2*e+a3*b03, m) + a4*b42)
	r4 := f.reduce(below(a0*b4+a1*b3+a2*b2+a3*e, m) + a4*b03)
	*r = E{r0, r1, r2, r3, r4}
}

// mul5 multiplies modulo X^5 - W.
func (x *Ext) mul5(r, a, b *E) {
	f := x.Base
	m := f.m()
	a0, a1, a2, a3, a4 := uint64(a[0]), uint64(a[1]), uint64(a[2]), uint64(a[3]), uint64(a[4])
	b0, b1, b2, b3, b4 := uint64(b[0]), uint64(b[1]), uint64(b[2]), uint64(b[3]), uint64(b[4])
	w1, w2 := uint64(f.Mul(x.w, b[1])), uint64(f.Mul(x.w, b[2]))
	w3, w4 := uint64(f.Mul(x.w, b[3])), uint64(f.Mul(x.w, b[4]))
	r0 := f.reduce(below(a0*b0+a1*w4+a2*w3+a3*w2, m) + a4*w1)
	r1 := f.reduce(below(a0*b1+a1*b0+a2*w4+a3*w3, m) + a4*w2)
	r2 := f.reduce(below(a0*b2+a1*b1+a2*b0+a3*w4, m) + a4*w3)
	r3 := f.reduce(below(a0*b3+a1*b2+a2*b1+a3*b0, m) + a4*w4)
	r4 := f.reduce(below(a0*b4+a1*b3+a2*b2+a3*b1, m) + a4*b0)
	*r = E{r0, r1, r2, r3, r4}
}

// mul8 multiplies modulo X^8 - W. Coefficient k of the product is Σ a[i]·t[8+k-i], where t holds
// the coefficients of W·b and then those of b.
func (x *Ext) mul8(r, a, b *E8) {
	f := x.Base
	m, u := f.m(), *a
	var t [2 * WideDegree]Elem
	for j, v := range b {
		t[j], t[WideDegree+j] = f.Mul(x.w, v), v
	}
	for k := range r {
		low := prod(u[0], t[k+8]) + prod(u[1], t[k+7]) + prod(u[2], t[k+6]) + prod(u[3], t[k+5])
		high := prod(u[4], t[k+4]) + prod(u[5], t[k+3]) + prod(u[6], t[k+2]) + prod(u[7], t[k+1])
		r[k] = f.reduce(below(low, m) + below(high, m))
	}
}
