// Command gen writes the kernels of package bytehash. Run it by "go generate" there.
package main

import (
	"fmt"
	"slices"

	"rpp-node/prover/internal/asm"
)

const (
	batch       = 8
	blockWords  = 16
	blockBytes  = 4 * blockWords
	digestBytes = 32
	vectorBytes = 32
	pitchBytes  = 2 * blockBytes
)

// generator emits kernels for a batch of rows. SI addresses the first row, and R8 to R11 hold 1, 3, 5 and 7
// times the stride in bytes. The vector kernels have word i of all messages in one register, and keep
// the 16 words of a block on the stack, at R12.
type generator struct{ *asm.File }

func main() {
	g := generator{asm.NewFile(asm.AVX2)}
	g.features()
	g.gather()
	g.blake3()
	g.sha256()
	g.sha256Extension()
	g.Write("kernels_avx2_amd64.s")

	g = generator{asm.NewFile(asm.AVX512)}
	g.blake3Wide()
	g.Write("kernels_avx512_amd64.s")
}

// features emits func() uint32.
func (g generator) features() {
	g.Text("features", 0, 4)
	g.I("MOVL $7, AX")
	g.I("XORL CX, CX")
	g.I("CPUID")
	g.I("MOVL BX, ret+0(FP)")
	g.I("RET")
}

// gather emits func(dst, rows *uint32, stride, words int).
func (g generator) gather() {
	masks := g.Words("masks", slices.Concat(slices.Repeat([]uint32{1<<32 - 1}, blockWords), make([]uint32, blockWords))...)
	g.Text("gather", 0, 32)
	g.I("MOVQ dst+0(FP), DI")
	g.rows("rows+8(FP)", "stride+16(FP)")
	g.I("MOVQ words+24(FP), CX")
	g.I("LEAQ %s+%d(SB), AX", masks, blockBytes)
	g.I("NEGQ CX")
	half := func(offset int) {
		g.I("VMOVDQU %d(AX)(CX*4), Y0", offset)
		for i := range batch {
			g.I("VPMASKMOVD %s, Y0, Y1", row("SI", i, offset))
			g.I("VMOVDQU Y1, %d(DI)", i*pitchBytes+offset)
		}
	}
	half(0)
	g.I("CMPQ CX, $-%d", blockWords/2)
	g.I("JLT %s", g.L("long"))
	g.I("VPXOR Y1, Y1, Y1")
	for i := range batch {
		g.I("VMOVDQU Y1, %d(DI)", i*pitchBytes+vectorBytes)
	}
	g.Return()
	g.Label("long")
	half(vectorBytes)
	g.Return()
}

// rows emits the loads of the first row's address and of the multiples of the stride.
func (g generator) rows(first, stride string) {
	g.I("MOVQ %s, SI", first)
	g.I("MOVQ %s, R8", stride)
	g.I("SHLQ $2, R8")
	g.I("LEAQ (R8)(R8*2), R9")
	g.I("LEAQ (R8)(R8*4), R10")
	g.I("LEAQ (R9)(R8*4), R11")
}

// row is the operand of a byte of row i.
func row(base string, i, offset int) string {
	index := [batch]string{"", "(R8*1)", "(R8*2)", "(R9*1)", "(R8*4)", "(R10*1)", "(R9*2)", "(R11*1)"}
	return fmt.Sprintf("%d(%s)%s", offset, base, index[i])
}

// slot is the operand of vector i on the stack.
func slot(i int) string { return fmt.Sprintf("%d(R12)", i*vectorBytes) }

// frameBytes is the size of a frame that holds that many aligned slots.
func frameBytes(slots int) int { return (slots + 1) * vectorBytes }

// align emits the address of the slots.
func (g generator) align() {
	g.I("LEAQ %d(SP), R12", vectorBytes-1)
	g.I("ANDQ $-%d, R12", vectorBytes)
}

// low names the lowest 128 bits of a register.
func low(register string) string { return "X" + register[1:] }

// transpose4 emits the transposition of the four words in each 128-bit lane of four registers. It overwrites t.
func (g generator) transpose4(r, t []string) {
	for i := 0; i < 4; i += 2 {
		g.I("VPUNPCKLDQ %s, %s, %s", r[i+1], r[i], t[i])
		g.I("VPUNPCKHDQ %s, %s, %s", r[i+1], r[i], t[i+1])
	}
	for i := range 2 {
		g.I("VPUNPCKLQDQ %s, %s, %s", t[i+2], t[i], r[2*i])
		g.I("VPUNPCKHQDQ %s, %s, %s", t[i+2], t[i], r[2*i+1])
	}
}

// loadColumns emits the loads of four words of each row into four registers. It overwrites t.
func (g generator) loadColumns(at func(i int) string, r, t []string) {
	for i := range 4 {
		g.I("VMOVDQU %s, %s", at(i), low(r[i]))
		g.I("VINSERTI128 $1, %s, %s, %[2]s", at(i+4), r[i])
	}
	g.transpose4(r, t)
}

// swap emits a shuffle of the bytes of each register, unless the shuffle is empty.
func (g generator) swap(shuffle string, registers []string) {
	for _, r := range registers {
		if shuffle != "" {
			g.I("VPSHUFB %s(SB), %s, %[2]s", shuffle, r)
		}
	}
}

// loadChains emits the loads of the chaining values that an argument addresses into Y0 to Y7.
func (g generator) loadChains(argument, shuffle string) {
	g.I("MOVQ %s, DI", argument)
	for half := range 2 {
		at := func(i int) string { return fmt.Sprintf("%d(DI)", i*digestBytes+16*half) }
		g.loadColumns(at, g.Vs(4*half, 4*half+4), g.Vs(8, 12))
	}
	g.swap(shuffle, g.Vs(0, 8))
}

// storeChains emits the stores of Y0 to Y7 to the chaining values at DI.
func (g generator) storeChains(shuffle string) {
	g.swap(shuffle, g.Vs(0, 8))
	g.transpose4(g.Vs(0, 4), g.Vs(8, 12))
	g.transpose4(g.Vs(4, 8), g.Vs(8, 12))
	for i := range 4 {
		g.I("VINSERTI128 $1, %s, %s, Y8", low(g.V(i+4)), g.V(i))
		g.I("VPERM2I128 $0x31, %s, %s, Y9", g.V(i+4), g.V(i))
		g.I("VMOVDQU Y8, %d(DI)", i*digestBytes)
		g.I("VMOVDQU Y9, %d(DI)", (i+4)*digestBytes)
	}
}

// loadBlock emits the copy of the next block of each row to the first slots. It overwrites Y8 to Y15.
// It also requests the same block of the next batch, because rows are too short for the CPU's own prefetching.
func (g generator) loadBlock(shuffle string) {
	r := g.Vs(8, 12)
	for word := 0; word < blockWords; word += 4 {
		g.loadColumns(func(i int) string { return row("SI", i, 4*word) }, r, g.Vs(12, 16))
		g.swap(shuffle, r)
		for k := range r {
			g.I("VMOVDQA %s, %s", r[k], slot(word+k))
		}
	}
	g.I("LEAQ (SI)(R8*8), AX")
	for i := range batch {
		g.I("PREFETCHT1 %s", row("AX", i, 0))
	}
	g.I("ADDQ $%d, SI", blockBytes)
}

// shuffle places the operand of VPSHUFB that takes byte k of every word from its byte order[k].
func (g generator) shuffle(name string, order [4]uint32) string {
	var words []uint32
	for i := range uint32(batch) {
		words = append(words, order[0]|order[1]<<8|order[2]<<16|order[3]<<24|i%4*0x04040404)
	}
	return g.Words(name, words...)
}
