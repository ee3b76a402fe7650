package asm

import (
	"fmt"
	"slices"
)

// Goldilocks is a Flow on 64-bit lanes with arithmetic modulo p = φ² - φ + 1, where φ = 2^32. Results
// are below p. AVX2 and AVX-512 only.
type Goldilocks struct {
	*Flow
	file *GoldilocksFile
}

// A GoldilocksFile is a File whose flows share one table of constants.
type GoldilocksFile struct {
	*File
	constants []uint64
}

const (
	phi        = 1 << 32
	goldilocks = phi*phi - phi + 1
	signBit    = 1 << 63
	borrowMask = "K3"
)

// NewGoldilocksFile starts a file.
func NewGoldilocksFile(isa ISA) *GoldilocksFile { return &GoldilocksFile{File: NewFile(isa)} }

// Lanes is the number of elements in a vector.
func (f *GoldilocksFile) Lanes() int { return f.Bytes() / 8 }

// Text begins a function that has flows, and loads its first arguments, of 8 bytes each, to registers.
// The arguments come in pairs of a name and a register. An argument without a register is not loaded.
func (f *GoldilocksFile) Text(name string, arguments ...string) {
	f.File.Text(name, 0, 4*len(arguments))
	if f.ISA == AVX512 {
		f.LoadMasks()
	}
	for i := 0; i < len(arguments); i += 2 {
		if reg := arguments[i+1]; reg != "" {
			f.I("MOVQ %s+%d(FP), %s", arguments[i], 4*i, reg)
		}
	}
}

// Flow emits the code that build describes. It leaves the registers below from alone.
func (f *GoldilocksFile) Flow(from int, build func(Goldilocks)) {
	f.File.Flow(from, func(w *Flow) { build(Goldilocks{w, f}) })
}

// Write writes the file with its constants.
func (f *GoldilocksFile) Write(path string) {
	f.Words64("constants", f.constants...)
	f.File.Write(path)
}

// constant is an operand in memory that has v in all lanes.
func (g Goldilocks) constant(v uint64) *Value {
	f, copies := g.file, g.file.Lanes()
	if g.ISA == AVX512 {
		copies = 1
	}
	if !slices.Contains(f.constants, v) {
		f.constants = append(f.constants, slices.Repeat([]uint64{v}, copies)...)
	}
	return g.Constant(fmt.Sprintf("constants%s<>+%d(SB)", f.Suffix(), 8*slices.Index(f.constants, v)))
}

// Splat has the element at an address in all lanes.
func (g Goldilocks) Splat(address string) *Value { return g.LoadBy("VPBROADCASTQ", address) }

// Zero has zero in all lanes.
func (g Goldilocks) Zero() *Value { return g.Splat(g.constant(0).address) }

// do is an instruction on x and y, either of which may be in memory.
func (g Goldilocks) do(name string, x, y *Value) *Value {
	switch {
	case x.word:
		x = g.Splat(x.address)
	case x.address != "":
		x = g.Load(x.address)
	}
	k := simple
	if name == "VPMULUDQ" {
		k = product
	}
	if g.ISA == AVX512 && (name == "VPAND" || name == "VPXOR") {
		name += "Q"
	}
	if y.word {
		name += ".BCST"
	}
	return g.step(k, func(d *Value) string { return fmt.Sprintf("%s %s, %s, %s", name, g.name(y), g.name(x), g.name(d)) }, x, y)
}

func (g Goldilocks) unary(instruction string, x *Value) *Value {
	return g.step(simple, func(d *Value) string { return fmt.Sprintf("%s %s, %s", instruction, g.name(x), g.name(d)) }, x)
}

// These operate on integers, and wrap around at 2^64. The function times reads only the lower halves.
func (g Goldilocks) plus(x, y *Value) *Value  { return g.do("VPADDQ", x, y) }
func (g Goldilocks) minus(x, y *Value) *Value { return g.do("VPSUBQ", x, y) }
func (g Goldilocks) times(x, y *Value) *Value { return g.do("VPMULUDQ", x, y) }

func (g Goldilocks) shiftRight(x *Value, k int) *Value {
	return g.unary(fmt.Sprintf("VPSRLQ $%d,", k), x)
}
func (g Goldilocks) lowBits(x *Value, k int) *Value { return g.do("VPAND", x, g.constant(1<<k-1)) }
func (g Goldilocks) high(x *Value) *Value           { return g.shiftRight(x, 32) }

// join has the lower half of lo as its lower half, and the lower half of hi as its upper half.
func (g Goldilocks) join(lo, hi *Value) *Value {
	hi = g.unary("VMOVSLDUP", hi)
	if g.ISA == AVX2 {
		return g.Do(blendOdd, lo, hi)
	}
	return g.step(simple, func(d *Value) string {
		return fmt.Sprintf("VPBLENDMD %s, %s, %s, %s", g.name(lo), g.name(hi), evenLanesMask, g.name(d))
	}, lo, hi)
}

// ordered returns x in the form in which the set compares unsigned integers. AVX2 compares only signed
// integers, so there the form has its highest bit inverted.
func (g Goldilocks) ordered(x *Value) *Value {
	if g.ISA == AVX2 {
		return g.do("VPXOR", x, g.constant(signBit))
	}
	return x
}

// complement is ordered(p - x).
func (g Goldilocks) complement(x *Value) *Value {
	if g.ISA == AVX2 {
		return g.minus(g.constant(goldilocks^signBit), x)
	}
	return g.minus(g.constant(goldilocks), x)
}

// difference is x - y, plus p where that is negative. Both operands are ordered, and the result is not.
// It is below p if y ≤ p and x - y < p.
func (g Goldilocks) difference(x, y *Value) *Value {
	if g.ISA == AVX2 {
		return g.minus(g.minus(x, y), g.high(g.do("VPCMPGTQ", y, x)))
	}
	p := g.constant(goldilocks)
	return g.step(product, func(d *Value) string {
		return fmt.Sprintf("VPCMPUQ $1, %[2]s, %[1]s, %[4]s; VPSUBQ %[2]s, %[1]s, %[3]s; VPADDQ.BCST %[5]s, %[3]s, %[4]s, %[3]s",
			g.name(x), g.name(y), g.name(d), borrowMask, p.address)
	}, x, y)
}

// Add is x + y.
func (g Goldilocks) Add(x, y *Value) *Value { return g.difference(g.ordered(x), g.complement(y)) }

// Sub is x - y.
func (g Goldilocks) Sub(x, y *Value) *Value { return g.difference(g.ordered(x), g.ordered(y)) }

// Halve is x/2: x shifted right, plus (p+1)/2 where x is odd.
func (g Goldilocks) Halve(x *Value) *Value {
	odd := g.minus(g.constant(0), g.lowBits(x, 1))
	return g.plus(g.shiftRight(x, 1), g.do("VPAND", odd, g.constant(goldilocks/2+1)))
}

// Halves is a factor of a product. The lower 32 bits of Lo and Hi hold its lower and its upper half.
type Halves struct{ Lo, Hi *Value }

// Split prepares x as a factor.
func (g Goldilocks) Split(x *Value) Halves { return Halves{x, g.oddToEven(x)} }

// LoadHalves is Split for the vector at an address. It needs only loads.
func (g Goldilocks) LoadHalves(address string) Halves {
	return Halves{g.Load(address), g.LoadBy("VMOVSHDUP", address)}
}

// SplatHalves is Split for the element at an offset from a general register. It needs only loads.
func (g Goldilocks) SplatHalves(offset int, base string) Halves {
	return Halves{g.Broadcast(At(offset, base)), g.Broadcast(At(offset+4, base))}
}

// At is the address at an offset from a general register.
func At(offset int, base string) string { return fmt.Sprintf("%d(%s)", offset, base) }

// Mul is x·y, for any 64-bit factors. A product of two halves is at most 2^64 - 2φ + 1, so it has headroom
// for two more halves.
func (g Goldilocks) Mul(x, y Halves) *Value {
	first := g.times(x.Lo, y.Lo)
	second := g.plus(g.times(x.Hi, y.Lo), g.high(first))
	third := g.plus(g.times(x.Lo, y.Hi), g.lowBits(second, 32))
	hi := g.plus(g.plus(g.times(x.Hi, y.Hi), g.high(second)), g.high(third))
	lo, top := g.ordered(g.join(first, third)), g.high(hi)
	// The highest quarter of the product counts φ³ = -1. The result stays ordered.
	if g.ISA == AVX512 {
		return g.fold(g.difference(lo, top), hi)
	}
	d := g.minus(lo, top)
	return g.fold(g.minus(d, g.high(g.do("VPCMPGTQ", d, lo))), hi)
}

// fold is x + y·φ², for any ordered x and the lower half of y. It subtracts p - y·(φ - 1), which lies in
// [φ, p], so the result is below p.
func (g Goldilocks) fold(x, y *Value) *Value {
	return g.difference(x, g.complement(g.times(y, g.constant(phi-1))))
}

// reduce is a + b·φ, provided that b + a/φ is below 2^64.
func (g Goldilocks) reduce(a, b *Value) *Value {
	b = g.plus(b, g.high(a))
	return g.fold(g.ordered(g.join(a, b)), g.oddToEven(b))
}

// MulSmall is x·c.
func (g Goldilocks) MulSmall(x *Value, c uint16) *Value {
	return g.reduce(g.times(x, g.constant(uint64(c))), g.times(g.oddToEven(x), g.constant(uint64(c))))
}
