package field

import "math/bits"

// setConstants computes the constants of f from a generator of its largest power-of-two subgroup.
func (f *Field) setConstants(root Elem) {
	f.one = f.FromUint(1)
	f.half = f.Inv(f.FromUint(2))
	f.roots = make([]Elem, f.twoAdicity+1)
	f.rootsInv = make([]Elem, f.twoAdicity+1)
	f.roots[f.twoAdicity] = root
	for k := f.twoAdicity; k > 0; k-- {
		f.roots[k-1] = f.Mul(f.roots[k], f.roots[k])
	}
	for k := range f.roots {
		f.rootsInv[k] = f.Inv(f.roots[k])
	}
}

// ByName returns the field with that name, or nil.
func ByName(name string) *Field {
	for _, f := range Fields {
		if f.name == name {
			return f
		}
	}
	return nil
}

// Name is the name of the field in lower case, such as "koalabear".
func (f *Field) Name() string { return f.name }

// Modulus is p.
func (f *Field) Modulus() Word { return f.p }

// TwoAdicity is the largest k such that 2^k divides p - 1.
func (f *Field) TwoAdicity() int { return f.twoAdicity }

// SBoxDegree is the exponent of Poseidon2's S-box over this field.
func (f *Field) SBoxDegree() int { return f.sboxDegree }

// Generator generates the multiplicative group; it is the coset shift of every LDE.
func (f *Field) Generator() Elem { return f.FromUint(uint64(f.generator)) }

// Root generates the subgroup of order 2^k. It panics above the two-adicity: sizes are
// checked where they enter the program.
func (f *Field) Root(k int) Elem { return f.roots[k] }

// RootInv is the inverse of Root(k).
func (f *Field) RootInv(k int) Elem { return f.rootsInv[k] }

// One is the field's one.
func (f *Field) One() Elem { return f.one }

// Half is 1/2.
func (f *Field) Half() Elem { return f.half }

// Neg returns -a.
func (f *Field) Neg(a Elem) Elem { return f.Sub(0, a) }

// Double returns 2a.
func (f *Field) Double(a Elem) Elem { return f.Add(a, a) }

// Square returns a².
func (f *Field) Square(a Elem) Elem { return f.Mul(a, a) }

// Exp returns a^n, with a^0 = 1 for every a.
func (f *Field) Exp(a Elem, n uint64) Elem {
	r := f.one
	for ; n > 0; n >>= 1 {
		if n&1 == 1 {
			r = f.Mul(r, a)
		}
		a = f.Mul(a, a)
	}
	return r
}

// Exp2 returns a^(2^k).
func (f *Field) Exp2(a Elem, k int) Elem {
	for range k {
		a = f.Mul(a, a)
	}
	return a
}

// Inv returns 1/a, and 0 for 0: callers that may meet 0 test for it.
func (f *Field) Inv(a Elem) Elem { return f.Exp(a, uint64(f.p)-2) }

// FromInt reduces a signed value.
func (f *Field) FromInt(v int64) Elem {
	if v < 0 {
		return f.Neg(f.FromUint(uint64(-v)))
	}
	return f.FromUint(uint64(v))
}

// Powers returns start·base^i for i in [0, n).
func (f *Field) Powers(start, base Elem, n int) []Elem {
	out := make([]Elem, n)
	const first = 16
	power := f.one
	for i := range min(n, first) {
		out[i] = f.Mul(start, power)
		power = f.Mul(power, base)
	}
	for have := first; have < n; have *= 2 { // power is base^have
		f.ScaleVec(out[have:min(2*have, n)], out[:min(have, n-have)], power)
		power = f.Square(power)
	}
	return out
}

// ReverseBits reverses the low n bits of i: the place of natural index i in bit-reversed
// order.
func ReverseBits(i, n int) int { return int(bits.Reverse64(uint64(i)) >> (64 - n) & (1<<n - 1)) }

// FromCanonical takes a canonical integer and reports whether it was below p.
func (f *Field) FromCanonical(v Word) (Elem, bool) {
	if v >= f.p {
		return 0, false
	}
	return f.FromUint(uint64(v)), true
}
