package asm

import (
	"fmt"
	"slices"
)

// An Op is an instruction on two vectors of 32-bit lanes. Go's assembler lacks most of NEON's, so
// these are written as their words (Arm Architecture Reference Manual, DDI 0487, C7.2).
type Op struct {
	avx2, neon string
	word       uint32
	kind       kind
}

// Instructions of all sets.
var (
	Add    = Op{"VPADDD", "add", 0x4ea08400, simple}
	Sub    = Op{"VPSUBD", "sub", 0x6ea08400, simple}
	Min    = Op{"VPMINUD", "umin", 0x6ea06c00, simple}
	MulLow = Op{"VPMULLD", "mul", 0x4ea09c00, product}

	zipLow    = Op{"VPUNPCKLDQ", "zip1", 0x4e803800, simple}
	zipHigh   = Op{"VPUNPCKHDQ", "zip2", 0x4e807800, simple}
	zipLow64  = Op{"VPUNPCKLQDQ", "zip1.2d", 0x4ec03800, simple}
	zipHigh64 = Op{"VPUNPCKHQDQ", "zip2.2d", 0x4ec07800, simple}
	andNot    = Op{"VPANDN", "bic", 0x4e601c00, simple} // AVX2 inverts the first operand, NEON the second
)

// Instructions of AVX2 and AVX-512 on the unsigned halves of words.
var (
	AddHalves       = Op{avx2: "VPADDW"}
	SubHalvesToZero = Op{avx2: "VPSUBUSW"}
	MeanHalves      = Op{avx2: "VPAVGW"} // rounded up
	MulHighHalves   = Op{avx2: "VPMULHUW", kind: product}
	MulRoundHalves  = Op{avx2: "VPMULHRSW", kind: product} // signed: x·y/2^15, rounded
	BlendHighHalves = Op{avx2: "VPBLENDW $0xaa,"}
	ShuffleBytes    = Op{avx2: "VPSHUFB"}
)

// Instructions of NEON that generators use directly.
var (
	And       = Op{neon: "and", word: 0x4e201c00}
	TestBits  = Op{neon: "cmtst", word: 0x4ea08c00} // all ones where x and y have a bit in common
	AddHalved = Op{neon: "uhadd", word: 0x6ea00400} // (x + y)/2, without overflow
	Add64     = Op{neon: "add.2d", word: 0x4ee08400}
)

// Instructions of one set.
var (
	mulEven    = Op{avx2: "VPMULDQ", kind: product}
	blendOdd   = Op{avx2: "VPBLENDD $0xaa,"}
	oddsOfBoth = Op{avx2: "VSHUFPS $0xdd,"}
	lowHalves  = Op{avx2: "VPERM2I128 $0x20,"}
	highHalves = Op{avx2: "VPERM2I128 $0x31,"}

	mulHighTwice = Op{neon: "sqdmulh", word: 0x4ea0b400, kind: product}
	subHalved    = Op{neon: "shsub", word: 0x4ea02400}
	evenLanes    = Op{neon: "uzp1", word: 0x4e801800}
	oddLanes     = Op{neon: "uzp2", word: 0x4e805800}
	subProduct   = Op{neon: "mls", word: 0x6ea09400, kind: product}
	wideByFirst  = Op{neon: "umull.s[0]", word: 0x2f80a000, kind: product}
	wideByFirst2 = Op{neon: "umull2.s[0]", word: 0x6f80a000, kind: product}
	mulBySecond  = Op{neon: "mul.s[1]", word: 0x4fa08000, kind: product}
)

// The mask registers of a flow for AVX-512, which LoadMasks sets.
const (
	evenLanesMask  = "K1"
	highHalvesMask = "K2"
)

// LoadMasks emits what a function with flows for AVX-512 needs first. It overwrites AX.
func (f *File) LoadMasks() {
	f.I("MOVL $0x5555, AX")
	f.I("KMOVW AX, %s", evenLanesMask)
	f.I("MOVL $0xaaaaaaaa, AX")
	f.I("KMOVD AX, %s", highHalvesMask)
}

// broadcasts reports whether AVX-512 can read the second operand of op from one word in memory.
func (op Op) broadcasts() bool { return slices.Contains([]Op{Add, Sub, Min, MulLow, andNot}, op) }

// spellAVX512 is spell for AVX-512, which has most of AVX2's instructions under the same names.
func (w *Flow) spellAVX512(op Op, d, x, y *Value) string {
	name, operands := op.avx2, w.name(y)+", "+w.name(x)
	switch op {
	case andNot:
		name = "VPANDND"
	case BlendHighHalves:
		name, operands = "VPBLENDMW", operands+", "+highHalvesMask
	}
	if y.word {
		name += ".BCST"
	}
	return fmt.Sprintf("%s %s, %s", name, operands, w.name(d))
}

func (w *Flow) name(v *Value) string {
	switch {
	case v.address != "":
		return v.address
	case w.ISA == NEON:
		return fmt.Sprintf("F%d", v.reg)
	}
	return w.V(v.reg)
}

func (w *Flow) spell(op Op, d, x, y *Value) string {
	switch w.ISA {
	case NEON:
		return op.encode(d.reg, x.reg, y.reg)
	case AVX512:
		return w.spellAVX512(op, d, x, y)
	}
	return fmt.Sprintf("%s %s, %s, %s", op.avx2, w.name(y), w.name(x), w.name(d))
}

func (op Op) encode(d, x, y int) string {
	return fmt.Sprintf("WORD $%#08x // %s v%d, v%d, v%d", op.word|uint32(y<<16|x<<5|d), op.neon, d, x, y)
}

// AndNot emits d = x &^ y for NEON's registers, outside a flow.
func (f *File) AndNot(d, x, y int) { f.I("%s", andNot.encode(d, x, y)) }

// Do is x op y. Only y may be an Operand or a Constant.
func (w *Flow) Do(op Op, x, y *Value) *Value {
	if y.word && !op.broadcasts() {
		y = w.Broadcast(y.address)
	}
	return w.step(op.kind, func(d *Value) string { return w.spell(op, d, x, y) }, x, y)
}

// accumulate is an instruction of NEON that adds a product of x and y to sum, or subtracts it, in place.
func (w *Flow) accumulate(op Op, sum, x, y *Value) *Value {
	if sum.fixed {
		panic("asm: a product cannot be accumulated in a fixed register")
	}
	r := w.step(product, func(d *Value) string { return w.spell(op, d, x, y) }, sum, x, y)
	r.tied = true
	return r
}

// ShiftRight is x / 2^k, rounded down.
func (w *Flow) ShiftRight(x *Value, k uint) *Value {
	return w.step(simple, func(d *Value) string {
		if w.ISA == NEON {
			return fmt.Sprintf("VUSHR $%d, V%d.S4, V%d.S4", k, x.reg, d.reg)
		}
		return fmt.Sprintf("VPSRLD $%d, %s, %s", k, w.name(x), w.name(d))
	}, x)
}

// Missing are the bits of mask that x lacks.
func (w *Flow) Missing(x, mask *Value) *Value {
	if w.ISA == NEON {
		return w.Do(andNot, mask, x)
	}
	return w.Do(andNot, x, mask)
}

// oddToEven has x's odd lanes in its even ones.
func (w *Flow) oddToEven(x *Value) *Value {
	return w.step(simple, func(d *Value) string { return "VMOVSHDUP " + w.name(x) + ", " + w.name(d) }, x)
}

// oddsInterleaved has the odd lanes of x in its even lanes, and those of y in its odd lanes. With
// AVX-512 it overwrites y.
func (w *Flow) oddsInterleaved(x, y *Value) *Value {
	if w.ISA != AVX512 {
		return w.Do(blendOdd, w.oddToEven(x), y)
	}
	r := w.step(simple, func(d *Value) string {
		return fmt.Sprintf("VMOVSHDUP %s, %s, %s", w.name(x), evenLanesMask, w.name(d))
	}, y, x)
	r.tied = true
	return r
}

func (f *File) move() string { return [...]string{"VMOVDQU", "VMOVDQU32", "FMOVQ"}[f.ISA] }

// Load is the vector at an address.
func (w *Flow) Load(address string) *Value { return w.LoadBy(w.move(), address) }

// LoadBy is what another instruction loads.
func (w *Flow) LoadBy(instruction, address string) *Value {
	return w.reads(w.step(load, func(d *Value) string { return instruction + " " + address + ", " + w.name(d) }), address)
}

// Operand is Load for the next instruction, which reads memory itself where it can.
func (w *Flow) Operand(address string) *Value {
	if w.ISA == NEON {
		return w.Load(address)
	}
	return &Value{address: address}
}

// Constant is Operand for a vector that has the same word in all lanes. AVX-512 reads only the first
// word, so the address needs to hold no more.
func (w *Flow) Constant(address string) *Value {
	x := w.Operand(address)
	x.word = w.ISA == AVX512
	return x
}

// LoadConstant is Constant in a register.
func (w *Flow) LoadConstant(address string) *Value {
	if w.ISA == AVX512 {
		return w.Broadcast(address)
	}
	return w.Load(address)
}

// Broadcast has the word at an address in all lanes.
func (w *Flow) Broadcast(address string) *Value {
	x := w.LoadBy(w.either("VPBROADCASTD", "FMOVS"), address)
	if w.ISA != NEON {
		return x
	}
	return w.step(simple, func(d *Value) string { return fmt.Sprintf("VDUP V%d.S[0], V%d.S4", x.reg, d.reg) }, x)
}

// Store writes x to an address.
func (w *Flow) Store(x *Value, address string) {
	w.writes(w.step(store, func(*Value) string { return w.move() + " " + w.name(x) + ", " + address }, x), address)
}

// LastLanes collects the last lane of each of four vectors. NEON only.
func (w *Flow) LastLanes(rows []*Value) *Value {
	return w.Do(zipHigh64, w.Do(zipHigh, rows[0], rows[1]), w.Do(zipHigh, rows[2], rows[3]))
}

// StoreLane writes one lane of x to an address. NEON only.
func (w *Flow) StoreLane(x *Value, lane int, address string) {
	first := x
	if lane > 0 {
		first = w.step(simple, func(d *Value) string { return fmt.Sprintf("VDUP V%d.S[%d], V%d.S4", x.reg, lane, d.reg) }, x)
	}
	w.writes(w.step(store, func(*Value) string { return "FMOVS " + w.name(first) + ", " + address }, first), address)
}

// LoadNext is the vector that a general register points to, which then goes on by another. AVX2
// asks for what lies two cache lines further.
func (w *Flow) LoadNext(at, stride string) *Value {
	return w.writes(w.step(load, func(d *Value) string {
		if w.ISA == NEON {
			return fmt.Sprintf("VLD1.P (%s)(%s), [V%d.S4]", at, stride, d.reg)
		}
		return fmt.Sprintf("VMOVDQU (%s), %s; PREFETCHT0 128(%[1]s); ADDQ %[3]s, %[1]s", at, w.name(d), stride)
	}), at)
}

// StoreNext is the same for writing. It does not wait for loads by other registers.
func (w *Flow) StoreNext(x *Value, at, stride string) {
	w.writes(w.step(store, func(*Value) string {
		if w.ISA == NEON {
			return fmt.Sprintf("VST1.P [V%d.S4], (%s)(%s)", x.reg, at, stride)
		}
		return fmt.Sprintf("VMOVDQU %s, (%s); ADDQ %s, %[2]s", w.name(x), at, stride)
	}, x), at)
}

// Transpose turns as many rows as there are lanes into columns. AVX2 and NEON only.
func (w *Flow) Transpose(rows []*Value) []*Value {
	var t []*Value
	for r := rows; len(r) > 0; r = r[4:] {
		for _, zip := range []Op{zipLow, zipHigh} {
			a, b := w.Do(zip, r[0], r[1]), w.Do(zip, r[2], r[3])
			t = append(t, w.Do(zipLow64, a, b), w.Do(zipHigh64, a, b))
		}
	}
	for i := range len(t) - 4 { // AVX2 zips within halves
		t[i], t[i+4] = w.Do(lowHalves, t[i], t[i+4]), w.Do(highHalves, t[i], t[i+4])
	}
	return t
}
