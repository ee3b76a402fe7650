package main

import (
	"fmt"

	"rpp-node/prover/internal/hash/bytehash/internal/constants"
)

const sha256Rounds = len(constants.K)

// The symbols of the constants that both kernels of SHA-256 use.
const (
	roundConstants = "kAVX2<>"
	bigEndian      = "bigEndianAVX2<>"
)

// sha256 emits func(dst, from, rows *uint32, stride, blocks int, last *schedule).
// Y0 to Y7 hold the state, and the slots hold the latest 16 words of the message schedule. While a block is
// compressed, dst keeps the state from before the block.
func (g generator) sha256() {
	g.Words("k", constants.K[:]...)
	g.shuffle("bigEndian", [4]uint32{3, 2, 1, 0})
	g.Text("sha256", frameBytes(blockWords), 48)
	g.align()
	g.loadChains("from+8(FP)", bigEndian)
	g.rows("rows+16(FP)", "stride+24(FP)")
	g.I("MOVQ dst+0(FP), DI")
	g.I("MOVQ blocks+32(FP), BX")
	g.Loop("BX", 1, func() {
		g.loadBlock(bigEndian)
		g.I("LEAQ %s(SB), DX", roundConstants)
		g.feedForward(func() {
			g.I("MOVQ $%d, CX", sha256Rounds-blockWords)
			g.Loop("CX", blockWords, func() {
				g.rounds(blockWords, func(i int, h string) {
					g.I("VPADDD %s, %s, %[2]s", slot(i), h)
					g.extend(i)
				})
			})
			g.rounds(blockWords, func(i int, h string) { g.I("VPADDD %s, %s, %[2]s", slot(i), h) })
		})
	})
	g.I("MOVQ last+40(FP), DX")
	g.JumpIf("DX", 0, "done")
	g.feedForward(func() {
		g.I("MOVQ $%d, CX", sha256Rounds)
		g.Loop("CX", 8, func() { g.rounds(8, func(int, string) {}) })
	})
	g.Label("done")
	g.storeChains(bigEndian)
	g.Return()
}

// feedForward emits the rounds of a block, and adds the state from before them.
func (g generator) feedForward(rounds func()) {
	for i := range 8 {
		g.I("VMOVDQU %s, %d(DI)", g.V(i), i*vectorBytes)
	}
	g.I("VPXOR Y1, Y2, Y14")
	rounds()
	for i := range 8 {
		g.I("VPADDD %d(DI), %s, %[2]s", i*vectorBytes, g.V(i))
	}
}

// rounds emits a multiple of eight rounds, whose constants DX addresses, and advances DX. addWord emits the
// addition of the message's word to h. The rounds rename the registers instead of moving them. Y14 holds
// b xor c before and after them, because a round's a xor b is the next round's b xor c.
func (g generator) rounds(n int, addWord func(i int, h string)) {
	for i := range n {
		v := func(k int) string { return g.V((k - i) & 7) }
		a, b, d, e, f, gg, h := v(0), v(1), v(3), v(4), v(5), v(6), v(7)
		bc, ab := g.V(14+i%2), g.V(15-i%2)
		g.I("VPBROADCASTD %d(DX), Y8", 4*i)
		g.I("VPADDD Y8, %s, %[1]s", h)
		addWord(i, h)

		g.I("VPXOR %s, %s, Y8", f, gg)
		g.I("VPAND %s, Y8, Y8", e)
		g.I("VPXOR %s, Y8, Y8", gg)
		g.I("VPADDD Y8, %s, %[1]s", h)
		g.sigma(e, []int{6, 11, 25}, 0)
		g.I("VPADDD Y8, %s, %[1]s", h)
		g.I("VPADDD %s, %s, %[2]s", h, d)

		g.I("VPXOR %s, %s, %s", a, b, ab)
		g.I("VPAND %s, %s, %[2]s", ab, bc)
		g.I("VPXOR %s, %s, %[2]s", b, bc)
		g.I("VPADDD %s, %s, %[2]s", bc, h)
		g.sigma(a, []int{2, 13, 22}, 0)
		g.I("VPADDD Y8, %s, %[1]s", h)
	}
	g.I("ADDQ $%d, DX", 4*n)
}

// extend emits the replacement of the word in slot i by the word 16 rounds later.
func (g generator) extend(i int) {
	word := func(k int) string { return slot((i + k) % blockWords) }
	g.I("VMOVDQA %s, Y11", word(1))
	g.sigma("Y11", []int{7, 18}, 3)
	g.I("VPADDD %s, Y8, Y12", word(0))
	g.I("VPADDD %s, Y12, Y12", word(9))
	g.I("VMOVDQA %s, Y11", word(14))
	g.sigma("Y11", []int{17, 19}, 10)
	g.I("VPADDD Y8, Y12, Y12")
	g.I("VMOVDQA Y12, %s", word(0))
}

// sigma emits Y8 = the exclusive or of x rotated right by each amount, and of x shifted right unless
// shift is 0. It overwrites Y9 and Y10.
func (g generator) sigma(x string, rotations []int, shift int) {
	g.I("VPSRLD $%d, %s, Y8", rotations[0], x)
	g.I("VPSLLD $%d, %s, Y9", 32-rotations[0], x)
	term := func(instruction string, k int, sum string) {
		g.I("%s $%d, %s, Y10", instruction, k, x)
		g.I("VPXOR Y10, %s, %[1]s", sum)
	}
	for _, k := range rotations[1:] {
		term("VPSRLD", k, "Y8")
		term("VPSLLD", 32-k, "Y9")
	}
	if shift != 0 {
		term("VPSRLD", shift, "Y8")
	}
	g.I("VPXOR Y9, Y8, Y8")
}

// A stream is the registers of one message for SHA-NI, and its place in a pair of messages.
type stream struct {
	index      int
	abef, cdgh string
	words      [4]string // the latest 16 words of the message schedule
}

// sha256Extension emits a function like sha256 that uses SHA-NI. It interleaves two messages, because
// the CPU can start the next SHA256RNDS2 after half of its latency. SHA-NI has only the legacy encoding, so
// the kernel uses no upper half of a register.
func (g generator) sha256Extension() {
	streams := []stream{{0, "X1", "X2", [4]string{"X3", "X4", "X5", "X6"}}, {1, "X7", "X8", [4]string{"X9", "X10", "X11", "X12"}}}
	each := func(emit func(s stream)) {
		for _, s := range streams {
			emit(s)
		}
	}
	chain := func(base string, s stream, half int) string {
		return fmt.Sprintf("%d(%s)", s.index*digestBytes+16*half, base)
	}
	// block emits the rounds of a block; four emits four rounds of one message.
	block := func(four func(s stream, i int)) {
		each(func(s stream) {
			g.I("VMOVDQU %s, %s", s.abef, chain("DI", s, 0))
			g.I("VMOVDQU %s, %s", s.cdgh, chain("DI", s, 1))
		})
		for i := range sha256Rounds / 4 {
			each(func(s stream) { four(s, i) })
		}
		each(func(s stream) {
			g.I("VPADDD %s, %s, %[2]s", chain("DI", s, 0), s.abef)
			g.I("VPADDD %s, %s, %[2]s", chain("DI", s, 1), s.cdgh)
		})
	}
	reverse := g.Words("reverse", 0x0c0d0e0f, 0x08090a0b, 0x04050607, 0x00010203)

	g.Text("sha256Extension", 0, 48)
	g.I("MOVQ dst+0(FP), DI")
	g.I("MOVQ from+8(FP), R12")
	g.I("MOVQ rows+16(FP), R13")
	g.I("MOVQ stride+24(FP), R8")
	g.I("SHLQ $2, R8")
	g.I("MOVQ last+40(FP), DX")
	g.I("LEAQ %s(SB), R9", roundConstants)
	g.I("MOVQ $%d, CX", batch)
	g.Loop("CX", len(streams), func() {
		each(func(s stream) {
			g.I("VMOVDQU %s, X13", chain("R12", s, 0))
			g.I("VMOVDQU %s, X14", chain("R12", s, 1))
			g.swap(reverse, []string{"X13", "X14"})
			g.I("VPUNPCKHQDQ X13, X14, %s", s.abef)
			g.I("VPUNPCKLQDQ X13, X14, %s", s.cdgh)
		})
		g.I("MOVQ R13, SI")
		g.I("MOVQ blocks+32(FP), BX")
		g.Loop("BX", 1, func() {
			g.I("LEAQ (SI)(R8*8), AX")
			each(func(s stream) {
				g.I("PREFETCHT1 %s", row("AX", s.index, 0))
				for k, w := range s.words {
					g.I("VMOVDQU %s, %s", row("SI", s.index, 16*k), w)
				}
				g.swap(bigEndian, s.words[:])
			})
			block(g.fourRounds)
			g.I("ADDQ $%d, SI", blockBytes)
		})
		g.JumpIf("DX", 0, "store")
		block(func(s stream, i int) {
			g.I("VMOVQ %d(DX), X0", 16*i)
			g.I("SHA256RNDS2 X0, %s, %s", s.abef, s.cdgh)
			g.I("VMOVQ %d(DX), X0", 16*i+8)
			g.I("SHA256RNDS2 X0, %s, %s", s.cdgh, s.abef)
		})
		g.Label("store")
		each(func(s stream) {
			g.I("VPUNPCKHQDQ %s, %s, X13", s.abef, s.cdgh)
			g.I("VPUNPCKLQDQ %s, %s, X14", s.abef, s.cdgh)
			g.swap(reverse, []string{"X13", "X14"})
			g.I("VMOVDQU X13, %s", chain("DI", s, 0))
			g.I("VMOVDQU X14, %s", chain("DI", s, 1))
		})
		g.I("LEAQ (R13)(R8*2), R13")
		g.Advance("R12", len(streams)*digestBytes)
		g.Advance("DI", len(streams)*digestBytes)
	})
	g.I("RET")
}

// fourRounds emits the rounds from 4i on, and replaces their words by those 16 rounds later.
func (g generator) fourRounds(s stream, i int) {
	w := func(k int) string { return s.words[(i+k)%4] }
	g.I("VPADDD %d(R9), %s, X0", 16*i, w(0))
	g.I("SHA256RNDS2 X0, %s, %s", s.abef, s.cdgh)
	g.I("VPSHUFD $0x0e, X0, X0")
	g.I("SHA256RNDS2 X0, %s, %s", s.cdgh, s.abef)
	if 4*i < sha256Rounds-blockWords {
		g.I("SHA256MSG1 %s, %s", w(1), w(0))
		g.I("VPALIGNR $4, %s, %s, X13", w(2), w(3))
		g.I("VPADDD X13, %s, %[1]s", w(0))
		g.I("SHA256MSG2 %s, %s", w(3), w(0))
	}
}
