package asm

import "fmt"

// A Wide is four 64-bit sums in two of NEON's vectors: those of lanes 0 and 1, and those of lanes 2
// and 3. The zero value is the empty sum.
type Wide [2]*Value

// A Multiplier is the second factor of a long product: a vector, or one lane of a vector for all lanes.
type Multiplier struct {
	v    *Value
	lane int // or -1 for the whole vector
}

// EachLane multiplies each lane by the same lane of v.
func EachLane(v *Value) Multiplier { return Multiplier{v, -1} }

// OneLane multiplies all lanes by one lane of v.
func OneLane(v *Value, lane int) Multiplier { return Multiplier{v, lane} }

// A longOp is an instruction that multiplies two lanes to 64 bits. It has the words of its vector form
// and of its form by element, both for the lower lanes.
type longOp struct {
	name            string
	vector, element uint32
}

var (
	mulLong       = longOp{"umull", 0x2ea0c000, 0x2f80a000}
	addLong       = longOp{"umlal", 0x2ea08000, 0x2f802000}
	subLong       = longOp{"umlsl", 0x2ea0a000, 0x2f806000}
	mulLongSigned = longOp{"smull", 0x0ea0c000, 0x0f80a000}
	addLongSigned = longOp{"smlal", 0x0ea08000, 0x0f802000}
)

// of is the instruction for one half of a Wide.
func (l longOp) of(half int, y Multiplier) Op {
	op := Op{neon: l.name + []string{"", "2"}[half], word: l.vector, kind: product}
	if y.lane >= 0 {
		op.neon += fmt.Sprintf(".s[%d]", y.lane)
		op.word = l.element | uint32(y.lane&1<<21|y.lane>>1<<11)
	}
	op.word |= uint32(half) << 30
	return op
}

// AddProduct is sum + x·y for unsigned lanes. It overwrites sum.
func (w *Flow) AddProduct(sum Wide, x *Value, y Multiplier) Wide {
	return w.long(mulLong, addLong, sum, x, y)
}

// AddSignedProduct is AddProduct for signed lanes.
func (w *Flow) AddSignedProduct(sum Wide, x *Value, y Multiplier) Wide {
	return w.long(mulLongSigned, addLongSigned, sum, x, y)
}

func (w *Flow) long(first, next longOp, sum Wide, x *Value, y Multiplier) Wide {
	for half, s := range sum {
		if s == nil {
			sum[half] = w.Do(first.of(half, y), x, y.v)
		} else {
			sum[half] = w.accumulate(next.of(half, y), s, x, y.v)
		}
	}
	return sum
}

// AccumulateProduct emits sum += x·y for unsigned lanes in fixed registers, outside a flow.
func (f *File) AccumulateProduct(sum Wide, x *Value, y Multiplier) {
	for half, s := range sum {
		f.I("%s", addLong.of(half, y).encode(s.reg, x.reg, y.v.reg))
	}
}

// Summing is Modular with 64-bit sums modulo m = p·2^32, which M holds in both halves. The lower word of
// m is zero, so instructions on 32-bit lanes can compare a sum with m. NEON only.
type Summing struct {
	Modular
	M *Value
}

// SummingRegisters is the number of registers, from register 0 on, that hold the constants of a Summing.
const SummingRegisters = 3

// LoadPrime emits the loads of the constants of a Summing from two 32-bit operands. It overwrites a
// general register.
func (f *File) LoadPrime(p, mu, through string) {
	f.LoadWord(p, through, 0)
	f.LoadWord(mu, through, 1)
	f.I("VSHL $32, V0.D2, V2.D2")
}

// LoadWord emits a load of a 32-bit operand to all lanes of one of NEON's registers, through a general
// register.
func (f *File) LoadWord(from, through string, reg int) {
	f.I("MOVWU %s, %s", from, through)
	f.I("VDUP %s, V%d.S4", through, reg)
}

// Summing is Flow with the constants that LoadPrime has loaded.
func (f *File) Summing(from int, build func(Summing)) {
	f.Flow(from, func(w *Flow) { build(Summing{Modular{w, Fixed(0), Fixed(1)}, Fixed(2)}) })
}

// Below is x mod m, for two sums below 2m.
func (s Summing) Below(x *Value) *Value { return s.Do(Min, x, s.Do(Sub, x, s.M)) }

// Join is acc + x mod m, for two sums acc below m and two signed sums x in (-m, m).
func (s Summing) Join(acc, x *Value) *Value {
	return s.Below(s.Do(Add64, acc, s.Do(Min, x, s.Do(Add, x, s.M))))
}

// Montgomery is x/2^32 mod p, for sums below m. It overwrites x, unless x is in fixed registers.
func (s Summing) Montgomery(x Wide) *Value {
	q := s.Do(MulLow, s.Do(evenLanes, x[0], x[1]), s.MU)
	if x[0].fixed {
		qp := s.AddProduct(Wide{}, q, EachLane(s.P))
		return s.Minus(s.Do(oddLanes, x[0], x[1]), s.Do(oddLanes, qp[0], qp[1]))
	}
	x = s.long(mulLong, subLong, x, q, EachLane(s.P))
	return s.Canonical(s.Do(oddLanes, x[0], x[1]))
}

// Dot is the sum of the Montgomery products of x[i] and y(i). Four products are below 2m, and so is a sum
// below m plus two products.
func (s Summing) Dot(x []*Value, y func(i int) Multiplier) *Value {
	var sum Wide
	for i := range x {
		sum = s.AddProduct(sum, x[i], y(i))
		if i >= 3 && i%2 == 1 || i == len(x)-1 {
			sum = Wide{s.Below(sum[0]), s.Below(sum[1])}
		}
	}
	return s.Montgomery(sum)
}
