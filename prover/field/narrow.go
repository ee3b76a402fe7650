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

// Square returns a².
func (x *Ext) Square(a E) E { return x.Mul(a, a) }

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

// MulAddVec sets dst[i] += a[i]·b[i].
func (x *Ext) MulAddVec(dst, a, b []E) { Over[E](x).MulAddVec(dst, a, b) }

// MulBaseVec sets dst[i] = a[i]·b[i] for b in the base field.
func (x *Ext) MulBaseVec(dst, a []E, b []Elem) { Over[E](x).MulBaseVec(dst, a, b) }

// ScaleVec sets dst[i] = factor·a[i].
func (x *Ext) ScaleVec(dst []E, factor E, a []E) { Over[E](x).ScaleVec(dst, factor, a) }

// AffineVec sets dst[i] = add + factor·a[i].
func (x *Ext) AffineVec(dst []E, add, factor E, a []E) { Over[E](x).AffineVec(dst, add, factor, a) }

// ScaleAddVec sets dst[i] += factor·a[i].
func (x *Ext) ScaleAddVec(dst []E, factor E, a []E) { Over[E](x).ScaleAddVec(dst, factor, a) }

// FoldVec sets dst[i] = (lo + hi)/2 + factor·(lo - hi)·inv[i] for the neighbours lo and hi
// at 2i and 2i+1 of word. dst may be word itself.
func (x *Ext) FoldVec(dst, word []E, factor E, inv []Elem) {
	Over[E](x).FoldVec(dst, word, factor, inv)
}

// BatchInv replaces every non-zero element of a by its inverse. Zeros stay zero.
func (x *Ext) BatchInv(a []E) { Over[E](x).BatchInv(a) }

// InverseDifferences sets dst[i] to 1/(z - at[i]), or to 0 where at[i] = z.
func (x *Ext) InverseDifferences(dst []E, z E, at []Elem) {
	Over[E](x).InverseDifferences(dst, z, at)
}

// BarycentricWeights is Arithmetic.BarycentricWeights for elements of type E.
func (x *Ext) BarycentricWeights(dst []E, z E, shift Elem, log int, at []Elem) {
	Over[E](x).BarycentricWeights(dst, z, shift, log, at)
}

// A RowSum is a RowSumOf for elements of type E.
type RowSum RowSumOf[E]

// NewRowSum prepares sums over rows of the given width at a number of points.
func (x *Ext) NewRowSum(width, points int) *RowSum {
	return (*RowSum)(Over[E](x).NewRowSum(width, points))
}

// Add adds the rows that begin at rows[0], rows[stride], …, as many as there are weights;
// weights[k] are those for point k.
//
//go:noinline
func (s *RowSum) Add(rows []Elem, stride int, weights [][]E) {
	// If this call were inlined in another package, the compiler would move the operands to the heap.
	(*RowSumOf[E])(s).Add(rows, stride, weights)
}

// Merge adds the sums of o, which has the same shape.
func (s *RowSum) Merge(o *RowSum) { (*RowSumOf[E])(s).Merge((*RowSumOf[E])(o)) }

// Sum returns the sum of every column at one of the points.
func (s *RowSum) Sum(point int) []E { return (*RowSumOf[E])(s).Sum(point) }

// Powers is PowersOf for elements of type E.
type Powers PowersOf[E]

// NewPowers prepares base^0, …, base^(n-1).
func (x *Ext) NewPowers(base E, n int) *Powers { return (*Powers)(Over[E](x).NewPowers(base, n)) }

// Set is NewPowers in the memory of powers that nobody uses any more.
func (p *Powers) Set(x *Ext, base E, n int) { (*PowersOf[E])(p).Set(Over[E](x), base, n) }

// RowDots sets dst[i] = Σ base^c·rows[i·stride+c] for c below width, which is at most the
// number of powers.
//
//go:noinline
func (p *Powers) RowDots(dst []E, rows []Elem, width, stride int) {
	// If this call were inlined in another package, the compiler would move the operands to the heap.
	(*PowersOf[E])(p).RowDots(dst, rows, width, stride)
}
