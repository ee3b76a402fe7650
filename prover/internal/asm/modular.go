package asm

// Modular is a prime field's arithmetic in a Flow, with p and p^-1 mod 2^32 in all lanes. Words
// are below p unless more is said.
type Modular struct {
	*Flow
	P, MU *Value
}

// Reduce is x mod p, for x below 2p.
func (m Modular) Reduce(x *Value) *Value { return m.Do(Min, x, m.Do(Sub, x, m.P)) }

// Canonical is x mod p, for x in [-p, p).
func (m Modular) Canonical(x *Value) *Value { return m.Do(Min, x, m.Do(Add, x, m.P)) }

// Plus is x + y.
func (m Modular) Plus(x, y *Value) *Value { return m.Reduce(m.Do(Add, x, y)) }

// Minus is x - y.
func (m Modular) Minus(x, y *Value) *Value { return m.Canonical(m.Do(Sub, x, y)) }

// A Chain makes a power of x, or a multiple, by the products that it is given.
type Chain func(x *Value, mul func(a, b *Value) *Value) *Value

// Product is what a chain of Montgomery products makes of x in [-p, p). Other factors must be
// the same in all lanes. Within the chain words are signed and need no correction: a product of
// two of them is in (-p, p) again (Seiler, eprint 2018/039, §3; for NEON Becker et al., eprint
// 2021/986, §3.2).
func (m Modular) Product(x *Value, chain Chain) *Value {
	if m.ISA == NEON {
		twisted := map[*Value]*Value{}
		return m.Canonical(chain(x, func(a, b *Value) *Value {
			if twisted[b] == nil {
				twisted[b] = m.Do(MulLow, b, m.MU)
			}
			return m.signedProduct(a, Factor{b, twisted[b]})
		}))
	}
	even, odd := m.halves(x, chain)
	return m.Canonical(m.oddsInterleaved(even, odd))
}

// A Factor is a word w of many products, with w·p^-1 mod 2^32. NEON only.
type Factor struct{ W, WMU *Value }

// Factor prepares w for Times.
func (m Modular) Factor(w *Value) Factor { return Factor{w, m.Do(MulLow, w, m.MU)} }

// Times is the Montgomery product of x and f, lane by lane.
func (m Modular) Times(x *Value, f Factor) *Value { return m.Canonical(m.signedProduct(x, f)) }

func (m Modular) signedProduct(x *Value, f Factor) *Value {
	q := m.Do(MulLow, x, f.WMU)
	return m.Do(subHalved, m.Do(mulHighTwice, x, f.W), m.Do(mulHighTwice, q, m.P))
}

// Crossed is Product on amd64 without its last steps: the result is in (-p, p), and has the two
// middle lanes of every four exchanged.
func (m Modular) Crossed(x *Value, chain Chain) *Value {
	even, odd := m.halves(x, chain)
	return m.Do(oddsOfBoth, even, odd)
}

// halves are the chain's results for the even lanes and for the odd ones. AVX2 and AVX-512
// multiply even lanes, and leave results in odd ones.
func (m Modular) halves(x *Value, chain Chain) (ofEven, ofOdd *Value) {
	moved := map[*Value]*Value{}
	even := func(v *Value) *Value {
		to, result := moved[v]
		if !result {
			return v
		}
		if to == nil {
			moved[v] = m.oddToEven(v)
		}
		return moved[v]
	}
	mul := func(a, b *Value) *Value {
		t := m.Do(mulEven, even(a), even(b))
		r := m.Do(Sub, t, m.Do(mulEven, m.Do(mulEven, t, m.MU), m.P))
		moved[r] = nil
		return r
	}
	odd := m.oddToEven(x)
	return chain(x, mul), chain(odd, mul)
}

// Shoup is x·w below 2p, for any x. The first two lanes of twiddle are floor(2^32·w/p) and w.
// NEON only.
func (m Modular) Shoup(x, twiddle *Value) *Value {
	q := m.Do(oddLanes, m.Do(wideByFirst, x, twiddle), m.Do(wideByFirst2, x, twiddle))
	return m.accumulate(subProduct, m.Do(mulBySecond, x, twiddle), q, m.P)
}
