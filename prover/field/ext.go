package field

const (
	// MaxDegree is the largest extension degree that an E can hold.
	MaxDegree = 5
	// WideDegree is the degree of the extensions whose elements are E8.
	WideDegree = 8
)

// E is an element of a challenge extension: coefficients, lowest degree first; those
// from the extension's degree on are zero.
type E [MaxDegree]Elem

// E8 is an element of an extension of degree 8: its coefficients, lowest degree first.
type E8 [WideDegree]Elem

// Element is the constraint of code that works in every extension.
type Element interface{ E | E8 }

// Ext is an extension of Base of degree D. Its modulus is X^D - W, except that KoalaBear's
// extension of degree 5 has the trinomial X^5 + X^2 - 1, as in Plonky3.
//
// The methods that take or return E must not be used if the extension is Wide. Arithmetic has the
// same methods for every extension.
type Ext struct {
	Base *Field
	D    int
	w    Elem                       // zero for the trinomial
	frob [WideDegree][WideDegree]E8 // frob[k][i] = (X^i)^(p^k)
}

// The extensions from which challenges are drawn.
var (
	KoalaBear4 = newExt[E](KoalaBear, 4, 3)
	KoalaBear5 = newExt[E](KoalaBear, 5, 0)
	KoalaBear8 = newExt[E8](KoalaBear, 8, 3)
	BabyBear4  = newExt[E](BabyBear, 4, 11)
	BabyBear5  = newExt[E](BabyBear, 5, 2)
	BabyBear8  = newExt[E8](BabyBear, 8, 11)
)

// ExtOf returns the extension of f of degree d if it is KoalaBear4, KoalaBear5 or BabyBear4, which
// the built-in circuit families support. Otherwise it returns nil. See also ChallengeExt.
func ExtOf(f *Field, d int) *Ext { return findExt(f, d, KoalaBear4, KoalaBear5, BabyBear4) }

// ChallengeExt returns the extension of f of degree d, or nil if this package has none.
func ChallengeExt(f *Field, d int) *Ext {
	return findExt(f, d, KoalaBear4, KoalaBear5, KoalaBear8, BabyBear4, BabyBear5, BabyBear8)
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

// Wide reports whether the elements of x are E8 and not E.
func (x *Ext) Wide() bool { return x.D > MaxDegree }

// Binomial returns W if the modulus of x is X^D - W. The result ok is false for the trinomial.
func (x *Ext) Binomial() (w Elem, ok bool) { return x.w, x.w != 0 }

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

// Sub returns a - b.
func (x *Ext) Sub(a, b E) E {
	f := x.Base
	return E{f.Sub(a[0], b[0]), f.Sub(a[1], b[1]), f.Sub(a[2], b[2]), f.Sub(a[3], b[3]), f.Sub(a[4], b[4])}
}

// Neg returns -a.
func (x *Ext) Neg(a E) E { return x.Sub(E{}, a) }

// AddBase returns a + b for b in the base field.
func (x *Ext) AddBase(a E, b Elem) E { a[0] = x.Base.Add(a[0], b); return a }

// SubBase returns a - b for b in the base field.
func (x *Ext) SubBase(a E, b Elem) E { a[0] = x.Base.Sub(a[0], b); return a }

// MulBase returns a·b for b in the base field.
func (x *Ext) MulBase(a E, b Elem) E {
	f := x.Base
	return E{f.Mul(a[0], b), f.Mul(a[1], b), f.Mul(a[2], b), f.Mul(a[3], b), f.Mul(a[4], b)}
}

// Mul returns a·b.
func (x *Ext) Mul(a, b E) (r E) {
	x.MulTo(&r, &a, &b)
	return r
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
