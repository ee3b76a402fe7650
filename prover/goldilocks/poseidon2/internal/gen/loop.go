package main

import (
	"fmt"
	"slices"

	"rpp-node/prover/goldilocks/poseidon2/internal/plan"
	"rpp-node/prover/internal/asm"
)

const limbBytes = 8 * plan.LimbLen

// A file is the assembly of one instruction set.
type file struct {
	*asm.File
	literals []uint64
}

// literal returns the address of a word.
func (f *file) literal(word uint64) string {
	if !slices.Contains(f.literals, word) {
		f.literals = append(f.literals, word)
	}
	return fmt.Sprintf("literals%s<>+%d(SB)", f.Suffix(), 8*slices.Index(f.literals, word))
}

// repeat emits a loop that advances through the row while at least step of its BX bytes are left.
func (f *file) repeat(step int, prologue, body func()) {
	loop, end := fmt.Sprint("loop", step), fmt.Sprint("end", step)
	f.I("CMPQ BX, $%d", step)
	f.I("JB %s", f.L(end))
	prologue()
	f.I("PCALIGN $32")
	f.Label(loop)
	body()
	f.I("ADDQ $%d, %s", step, row)
	f.I("SUBQ $%d, BX", step)
	f.I("CMPQ BX, $%d", step)
	f.I("JAE %s", f.L(loop))
	f.Label(end)
}

// An unrolling says how one iteration of a loop interleaves the passes of several vectors. A processor overlaps only
// instructions that are close to each other, and the dependency chains of one vector are too long to keep it busy.
type unrolling struct {
	vectors  int // All of them finish a stage before the next stage begins.
	together int // So many vectors take turns after each instruction. More need more registers.
	pinned   int // the most registers for invariants
}

// unrollings holds the fastest choices on Skylake.
var unrollings = map[asm.ISA][plan.Kernels]unrolling{
	asm.AVX2:   {plan.Carry: {4, 2, 2}, plan.Settle: {4, 2, 2}, plan.SBox: {8, 1, 2}, plan.External: {1, 1, 1}, plan.Internal: {4, 1, 2}},
	asm.AVX512: {plan.Carry: {2, 2, 2}, plan.Settle: {2, 2, 2}, plan.SBox: {8, 2, 7}, plan.External: {2, 2, 1}, plan.Internal: {4, 2, 7}},
}

// interleave returns the instructions of one iteration.
func (u unrolling) interleave(isa asm.ISA, build func(*pass)) (body []*value) {
	var passes []*pass
	for vector := range u.vectors {
		passes = append(passes, newPass(isa, vector, build))
	}
	start := 0
	for _, end := range passes[0].stages {
		for group := range slices.Chunk(passes, u.together) {
			for i := start; i < end; i++ {
				for _, p := range group {
					body = append(body, p.values[i])
				}
			}
		}
		start = end
	}
	return body
}

// loop emits a kernel's pass over the first BX bytes of each limb. Narrower loops take what the widest loop leaves.
func (f *file) loop(k plan.Kernel, width int) {
	u := unrollings[f.ISA][k]
	for ; ; u.vectors /= 2 {
		body := u.interleave(f.ISA, kernelsOf(width)[k])
		a := newAllocator(f, body)
		step := u.vectors * f.Bytes()
		f.repeat(step, func() { a.broadcast(body, u.pinned) }, func() {
			for _, v := range body {
				a.emit(v)
			}
		})
		if 8*plan.Granule%step == 0 {
			return
		}
	}
}
