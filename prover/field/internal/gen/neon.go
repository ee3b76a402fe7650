package main

import (
	"fmt"

	"rpp-node/prover/internal/asm"
)

// The general registers that all NEON kernels use in the same way.
const (
	rDst, rA, rB, rCount = "R0", "R1", "R2", "R3"
	rWord                = "R4" // temporary
)

// firstVector is the first vector register after the constants of the prime.
const firstVector = asm.SummingRegisters

func writeNEON() {
	for name, emit := range map[string]func(*asm.File){"vector": neonVectors, "rows": neonRows, "ext": neonExtensions} {
		f := asm.NewFile(asm.NEON)
		emit(f)
		f.Write(name + "_neon_arm64.s")
	}
}

// A place is where one turn of a sweep finds its elements: a vector, or a single word.
type place struct {
	asm.Summing
	index  int // of the vector in the turn
	single bool
}

// load reads the elements of the vector that reg points into. The lanes after a single word are zero.
func (p place) load(reg string) *asm.Value {
	if p.single {
		return p.LoadBy("FMOVS", at(reg, 0))
	}
	return p.Load(at(reg, p.index*p.Bytes()))
}

func (p place) store(x *asm.Value) {
	if p.single {
		p.StoreLane(x, 0, at(rDst, 0))
	} else {
		p.Store(x, at(rDst, p.index*p.Bytes()))
	}
}

// sweepVectors is the number of vectors in a turn of a sweep's main loop.
const sweepVectors = 4

// neonSweep emits the loops over rCount elements that the pointers walk along: four vectors at a time,
// then one vector, then one word. The body may use the registers from firstVector+sweepVectors on.
func neonSweep(f *asm.File, pointers []string, body func(place)) {
	for _, words := range []int{sweepVectors * f.Lanes(), f.Lanes(), 1} {
		f.While(fmt.Sprint("by", words), rCount, words, func() {
			f.Summing(firstVector+sweepVectors, func(s asm.Summing) {
				for v := range max(1, words/f.Lanes()) {
					body(place{s, v, words == 1})
				}
			})
			for _, p := range pointers {
				f.Advance(p, 4*words)
			}
		})
	}
}

// neonVectors emits the kernels of base-field vectors.
func neonVectors(f *asm.File) {
	begin := func(name string) {
		f.Text(name, 0, 40)
		f.LoadPrime("p+32(FP)", "mu+36(FP)", rWord)
		f.Set(rDst, "dst+0(FP)")
		f.Set(rA, "a+8(FP)")
	}
	binary := func(name string, op func(p place, x, y *asm.Value) *asm.Value) {
		begin(name)
		f.Set(rB, "b+16(FP)")
		f.Set(rCount, "n+24(FP)")
		neonSweep(f, []string{rDst, rA, rB}, func(p place) { p.store(op(p, p.load(rA), p.load(rB))) })
		f.Return()
	}
	binary("addVec", place.Plus)
	binary("subVec", place.Minus)
	binary("mulVec", func(p place, x, y *asm.Value) *asm.Value { return p.Times(x, p.Factor(y)) })

	s := asm.Factor{W: asm.Fixed(firstVector), WMU: asm.Fixed(firstVector + 1)}
	scalar := func(name string, op func(p place, x *asm.Value) *asm.Value) {
		begin(name)
		f.Set(rCount, "n+16(FP)")
		f.LoadWord("s+24(FP)", rWord, firstVector)
		f.LoadWord("smu+28(FP)", rWord, firstVector+1)
		neonSweep(f, []string{rDst, rA}, func(p place) { p.store(op(p, p.load(rA))) })
		f.Return()
	}
	scalar("scaleVec", func(p place, x *asm.Value) *asm.Value { return p.Times(x, s) })
	scalar("addScalarVec", func(p place, x *asm.Value) *asm.Value { return p.Plus(x, s.W) })
	scalar("rsubScalarVec", func(p place, x *asm.Value) *asm.Value { return p.Minus(s.W, x) })
	scalar("mulAddVec", func(p place, x *asm.Value) *asm.Value { return p.Plus(p.Times(x, s), p.load(rDst)) })

	// Each vector of a turn adds two products to each of its own two sums, which stay below m.
	begin("dotVec")
	f.Set(rB, "b+16(FP)")
	f.Set(rCount, "n+24(FP)")
	for v := range sweepVectors {
		f.Zero(firstVector + v)
	}
	neonSweep(f, []string{rA, rB}, func(p place) {
		sum := asm.Fixed(firstVector + p.index)
		products := p.AddProduct(asm.Wide{}, p.load(rA), asm.EachLane(p.load(rB)))
		p.Assign(sum, p.Below(p.Do(asm.Add64, sum, p.Do(asm.Add64, products[0], products[1]))))
	})
	for v := range sweepVectors {
		f.I("FMOVQ F%d, %s", firstVector+v, at(rDst, v*f.Bytes()))
	}
	f.Return()
}
