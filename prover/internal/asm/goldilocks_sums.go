package asm

import "fmt"

// accumulate adds x to an integer, which may be nil for zero, or a fixed register that outlives the flow.
func (g Goldilocks) accumulate(sum **Value, x *Value) {
	switch to := *sum; {
	case to == nil:
		*sum = x
	case to.fixed:
		g.Assign(to, g.plus(to, x))
	default:
		*sum = g.plus(to, x)
	}
}

// A Products is an unreduced sum of at most 2^18 products of any two factors. Column i adds up the
// products of halves that count φ^i. It keeps their sum modulo 2^64 and the sum of their upper halves,
// which together determine the sum of their lower halves. The zero value is the empty sum.
type Products [3]struct{ wrapped, upper *Value }

// ProductsRegisters is the number of registers, from register 0 on, that FixedProducts takes.
const ProductsRegisters = 6

// FixedProducts emits the start of an empty sum that lasts over several flows.
func (f *GoldilocksFile) FixedProducts() *Products {
	var s Products
	for i := range s {
		s[i].wrapped, s[i].upper = Fixed(2*i), Fixed(2*i+1)
	}
	for r := range ProductsRegisters {
		f.I("VPXOR X%d, X%[1]d, X%[1]d", r)
	}
	return &s
}

// AddProduct adds x·y to s.
func (g Goldilocks) AddProduct(s *Products, x, y Halves) {
	for i, u := range []*Value{x.Lo, x.Hi} {
		for j, v := range []*Value{y.Lo, y.Hi} {
			q := g.times(u, v)
			g.accumulate(&s[i+j].upper, g.high(q))
			g.accumulate(&s[i+j].wrapped, q)
		}
	}
}

// Total is s + x. With the sums L and H of the lower and the upper halves of each column, s is
//
//	(L₀ - H₁ - L₂ - H₂) + φ·(H₀ + L₁ + H₁ + L₂),
//
// because φ² = φ - 1 and φ³ = -1. Each of these sums has at most 2^19 terms below φ, so a bias of
// 2^21·p = 2^21·(φ + 1) + 2^21·(φ - 2)·φ keeps the first part positive, and both parts below 2^55.
func (g Goldilocks) Total(s *Products, x *Value) *Value {
	lower := func(i int) *Value { return g.minus(s[i].wrapped, g.unary("VPSLLQ $32,", s[i].upper)) }
	const bias = 1 << 21
	both := g.plus(lower(2), s[1].upper)
	a := g.plus(g.plus(lower(0), g.lowBits(x, 32)), g.constant(bias*(phi+1)))
	a = g.minus(g.minus(a, s[2].upper), both)
	b := g.plus(g.plus(lower(1), g.high(x)), g.constant(bias*(phi-2)))
	return g.reduce(a, g.plus(g.plus(b, s[0].upper), both))
}

// A product with a known factor w needs a quarter fewer instructions and a third of the registers. The
// other factor is cut into three limbs, and limb i is multiplied by the halves of w·2^(22i) mod p.
const (
	limbBits = 22
	// PreparedBytes is the size of a prepared factor: w, w·2^22 and w·2^44, modulo p.
	PreparedBytes = 24
)

// Limbs is a factor for AddPrepared.
type Limbs [3]*Value

// Cut prepares x as a factor for AddPrepared.
func (g Goldilocks) Cut(x *Value) Limbs {
	return Limbs{g.lowBits(x, limbBits), g.lowBits(g.shiftRight(x, limbBits), limbBits), g.shiftRight(x, 2*limbBits)}
}

// A PreparedSum is the unreduced sum s[0] + s[1]·φ, in two fixed registers. A product adds less than
// (2^22 + 2^22 + 2^20)·φ to each, so it holds up to 448 products.
type PreparedSum [2]*Value

// Start sets s to x.
func (g Goldilocks) Start(s PreparedSum, x *Value) {
	g.Assign(s[0], g.lowBits(x, 32))
	g.Assign(s[1], g.high(x))
}

// AddPrepared adds to s the product of x and the prepared factor at an offset from a general register.
// AVX-512 also reads the four bytes that follow the factor.
func (g Goldilocks) AddPrepared(s PreparedSum, x Limbs, offset int, base string) {
	for i, limb := range x {
		for half := range s {
			w := g.Constant(At(offset+8*i+4*half, base))
			if g.ISA == AVX2 {
				w = g.Broadcast(w.address)
			}
			g.accumulate(&s[half], g.times(limb, w))
		}
	}
}

// Finish is the value of s.
func (g Goldilocks) Finish(s PreparedSum) *Value { return g.reduce(s[0], s[1]) }

// A Pairs holds two neighbouring elements for each lane: those of the even lanes in its first vector, and
// those of the odd lanes in its second.
type Pairs [2]*Value

// quarters emits, for vector v of a Pairs, one instruction for each 16 bytes of a register. In the
// formats, operand 1 is the address, 2 the number of the register, 3 its name and 4 the position.
func (g Goldilocks) quarters(first, others string, v int, x *Value, at func(lane int) string) string {
	text := fmt.Sprintf(first, at(v), x.reg)
	for q := 1; q < g.Bytes()/16; q++ {
		text += "; " + fmt.Sprintf(others, at(2*q+v), x.reg, g.name(x), q)
	}
	return text
}

func (g Goldilocks) byISA(avx2, avx512 string) string { return [...]string{avx2, avx512}[g.ISA] }

// LoadPairs loads 16 bytes from the address of each lane.
func (g Goldilocks) LoadPairs(at func(lane int) string) (p Pairs) {
	for v := range p {
		p[v] = g.step(load, func(d *Value) string {
			insert := g.byISA("VINSERTI128", "VINSERTI32X4") + " $%[4]d, %[1]s, %[3]s, %[3]s"
			return g.quarters(g.move()+" %s, X%d", insert, v, d, at)
		})
	}
	return p
}

// First has the first element of each pair.
func (g Goldilocks) First(p Pairs) *Value { return g.Do(zipLow64, p[0], p[1]) }

// Second has the second element of each pair.
func (g Goldilocks) Second(p Pairs) *Value { return g.Do(zipHigh64, p[0], p[1]) }

// StorePairs writes each lane of x, followed by that of y, to the address of the lane.
func (g Goldilocks) StorePairs(x, y *Value, at func(lane int) string) {
	for v, zip := range []Op{zipLow64, zipHigh64} {
		pairs := g.Do(zip, x, y)
		g.step(store, func(*Value) string {
			extract := g.byISA("VEXTRACTI128", "VEXTRACTI32X4") + " $%[4]d, %[3]s, %[1]s"
			return g.quarters(g.move()+" X%[2]d, %[1]s", extract, v, pairs, at)
		}, pairs)
	}
}
