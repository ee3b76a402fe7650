package main

import "rpp-node/prover/internal/hash/bytehash/internal/constants"

const (
	blake3Rounds = 7
	// The state has as many words as there are registers, so one word stays in a slot, and its register is temporary.
	spilledWord = 8
	spilledSlot = blockWords
)

// blake3Rotations has the bits by which each half of the function G rotates d and b to the right.
var blake3Rotations = [2][2]int{{16, 12}, {8, 7}}

// blake3 emits func(dst, from, rows *uint32, stride, blocks, chunk int, first, last, lastBytes uint32).
func (g generator) blake3() {
	rotations := [2]string{g.shuffle("rotate16", [4]uint32{2, 3, 0, 1}), g.shuffle("rotate8", [4]uint32{1, 2, 3, 0})}
	g.Text("blake3", frameBytes(spilledSlot+1), 60)
	g.align()
	g.loadChains("from+8(FP)", "")
	g.blake3Blocks(func() { g.loadBlock("") }, func() {
		g.I("VMOVDQA %s, %s", g.V(spilledWord), slot(spilledSlot))
		blake3Schedule(func(slant, half int, words []int) {
			g.blake3Mix(slant, words, rotations[half], blake3Rotations[half][1])
		})
		g.I("VMOVDQA %s, %s", slot(spilledSlot), g.V(spilledWord))
		for i := range 8 {
			g.I("VPXOR %s, %s, %[2]s", g.V(i+8), g.V(i))
		}
	})
	g.I("MOVQ dst+0(FP), DI")
	g.storeChains("")
	g.Return()
}

// blake3Blocks emits the loop over the blocks. For each block, it emits load, sets the second half of the
// state, and emits compress. Register i holds word i of the state. BX counts the blocks, and DX holds the
// flags of the next block.
func (g generator) blake3Blocks(load, compress func()) {
	iv := g.Words("iv", constants.IV[:4]...)
	g.rows("rows+16(FP)", "stride+24(FP)")
	g.I("MOVQ blocks+32(FP), BX")
	g.I("MOVL first+48(FP), DX")
	g.I("MOVL $%d, CX", blockBytes)
	g.I("MOVQ chunk+40(FP), R13")
	g.Loop("BX", 1, func() {
		load()
		g.I("CMPQ BX, $1")
		g.I("JNE %s", g.L("inner"))
		g.I("ORL last+52(FP), DX")
		g.I("MOVL lastBytes+56(FP), CX")
		g.Label("inner")
		for i := range 4 {
			g.I("VPBROADCASTD %s+%d(SB), %s", iv, 4*i, g.V(8+i))
		}
		g.I("RORXQ $32, R13, AX")
		for i, from := range []string{"R13", "AX", "CX", "DX"} {
			g.I("VMOVD %s, %s", from, low(g.V(12+i)))
			g.I("VPBROADCASTD %s, %s", low(g.V(12+i)), g.V(12+i))
		}
		g.I("XORL DX, DX")
		compress()
	})
}

// blake3Schedule calls mix for each half of the function G in all rounds. A round mixes the columns of the
// state (slant 0), and then its diagonals (slant 1). Column i adds the message's word words[2i].
func blake3Schedule(mix func(slant, half int, words []int)) {
	var order [blockWords]int
	for i := range order {
		order[i] = i
	}
	for range blake3Rounds {
		for slant := range 2 {
			for half := range 2 {
				mix(slant, half, order[8*slant+half:])
			}
		}
		previous := order
		for i, from := range constants.Permutation {
			order[i] = previous[from]
		}
	}
}

// blake3Columns returns a function that calls step with the registers of each column of the state, or of
// each diagonal if slant is 1.
func (g generator) blake3Columns(slant int) func(step func(i int, a, b, c, d string)) {
	return func(step func(i int, a, b, c, d string)) {
		for i := range 4 {
			word := func(row int) string { return g.V(4*row + (i+slant*row)%4) }
			step(i, word(0), word(1), word(2), word(3))
		}
	}
}

// blake3Mix emits one step of blake3Schedule. The first rotation is a shuffle, and the second is by k bits.
func (g generator) blake3Mix(slant int, words []int, shuffle string, k int) {
	t := g.V(spilledWord)
	each := g.blake3Columns(slant)
	each(func(i int, a, _, _, _ string) { g.I("VPADDD %s, %s, %[2]s", slot(words[2*i]), a) })
	each(func(_ int, a, b, _, _ string) { g.I("VPADDD %s, %s, %[2]s", b, a) })
	each(func(_ int, a, _, _, d string) { g.I("VPXOR %s, %s, %[2]s", a, d) })
	each(func(_ int, _, _, _, d string) { g.swap(shuffle, []string{d}) })
	each(func(_ int, _, _, c, d string) {
		if c == t {
			g.I("VPADDD %s, %s, %s", slot(spilledSlot), d, t)
			g.I("VMOVDQA %s, %s", t, slot(spilledSlot))
		} else {
			g.I("VPADDD %s, %s, %[2]s", d, c)
		}
	})
	each(func(_ int, _, b, c, _ string) { g.I("VPXOR %s, %s, %[2]s", c, b) })
	each(func(_ int, _, b, _, _ string) {
		g.I("VPSRLD $%d, %s, %s", k, b, t)
		g.I("VPSLLD $%d, %s, %[2]s", 32-k, b)
		g.I("VPOR %s, %s, %[2]s", t, b)
	})
}
