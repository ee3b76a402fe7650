package asm

import (
	"fmt"
	"slices"
)

// What stands around flows, in the words of either architecture.

func (f *File) either(amd64, arm64 string) string {
	if f.ISA == NEON {
		return arm64
	}
	return amd64
}

// R names general register i, of eight.
func (f *File) R(i int) string {
	return f.either([...]string{"DI", "SI", "BX", "CX", "DX", "R8", "R9", "AX"}[i], fmt.Sprint("R", i))
}

// Set emits reg = from, which is a register, an argument or "$" and a number.
func (f *File) Set(reg, from string) { f.I("%s %s, %s", f.either("MOVQ", "MOVD"), from, reg) }

// Advance emits reg += by.
func (f *File) Advance(reg string, by int) { f.I("%s $%d, %s", f.either("ADDQ", "ADD"), by, reg) }

// JumpIf emits a jump to a label that is taken if reg is v.
func (f *File) JumpIf(reg string, v int, label string) {
	f.I(f.either("CMPQ %[2]s, $%[1]d", "CMP $%d, %s"), v, reg)
	f.I("%s %s", f.either("JEQ", "BEQ"), f.L(label))
}

// Loop emits a body that runs, and takes step from reg, until nothing is left of it.
func (f *File) Loop(reg string, step int, body func()) {
	f.loops++
	label := fmt.Sprint("loop", f.loops)
	f.Label(label)
	body()
	f.I("%s $%d, %s", f.either("SUBQ", "SUBS"), step, reg)
	f.I("%s %s", f.either("JGT", "BGT"), f.L(label))
}

// While emits a body that runs, and takes step from reg, as long as reg holds at least step. The label
// must be new in the function. NEON only.
func (f *File) While(label, reg string, step int, body func()) {
	f.I("SUBS $%d, %s", step, reg)
	f.I("BLT %s", f.L(label+"End"))
	f.Label(label)
	body()
	f.I("SUBS $%d, %s", step, reg)
	f.I("BGE %s", f.L(label))
	f.Label(label + "End")
	f.Advance(reg, step)
}

// Zero clears one of NEON's registers.
func (f *File) Zero(reg int) { f.I("VMOVI $0, V%d.B16", reg) }

// A Pool has constants of a function, each in all lanes of a vector. For AVX-512 it has each constant
// once, to be broadcast, because the linker does not align data to 64 bytes.
type Pool struct {
	f     *File
	base  string
	words []uint32
}

// Pool has a general register address the constants that build asks for.
func (f *File) Pool(name, base string, build func(*Pool)) {
	f.I(f.either("LEAQ %s%s<>(SB), %s", "MOVD $%s%s<>(SB), %s"), name, f.Suffix(), base)
	p := &Pool{f: f, base: base}
	build(p)
	f.Words(name, p.words...)
}

// At is the address of a constant, for Flow.Constant.
func (p *Pool) At(v uint32) string { return p.Lanes(v) }

// Lanes is the address of a vector that repeats some words. For AVX-512 it holds the words once.
func (p *Pool) Lanes(words ...uint32) string {
	vector, at := words, 0
	if p.f.ISA != AVX512 {
		vector = slices.Repeat(words, p.f.Lanes()/len(words))
	}
	for at < len(p.words) && !slices.Equal(p.words[at:min(at+len(vector), len(p.words))], vector) {
		at += len(vector)
	}
	if at >= len(p.words) {
		at, p.words = len(p.words), append(p.words, vector...)
	}
	return fmt.Sprintf("%d(%s)", 4*at, p.base)
}

// Keep loads a constant into a vector register for good.
func (p *Pool) Keep(v uint32, reg int) *Value {
	if p.f.ISA == AVX512 {
		p.f.I("VPBROADCASTD %s, %s", p.At(v), p.f.V(reg))
	} else {
		p.f.I("%s %s, %s%d", p.f.move(), p.At(v), p.f.either("Y", "F"), reg)
	}
	return Fixed(reg)
}

// KeepFour is Keep for a vector that repeats four words. AVX-512 only.
func (p *Pool) KeepFour(words [4]uint32, reg int) *Value {
	p.f.I("VBROADCASTI32X4 %s, %s", p.Lanes(words[:]...), p.f.V(reg))
	return Fixed(reg)
}
