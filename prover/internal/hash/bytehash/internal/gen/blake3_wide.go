package main

import "fmt"

// firstMessageRegister is the register of the block's first word in the AVX-512 kernel.
const firstMessageRegister = 16

// blake3Wide emits a function like blake3 for 16 rows. The state and the block both stay in registers.
func (g generator) blake3Wide() {
	g.Text("blake3", 0, 60)
	g.loadWideChains()
	g.blake3Blocks(g.loadWideBlock, func() {
		blake3Schedule(g.blake3WideMix)
		for i := range 8 {
			g.I("VPXORD %s, %s, %[2]s", g.V(i+8), g.V(i))
		}
	})
	g.storeWideChains()
	g.Return()
}

// blake3WideMix emits one step of blake3Schedule.
func (g generator) blake3WideMix(slant, half int, words []int) {
	each := g.blake3Columns(slant)
	each(func(i int, a, _, _, _ string) { g.I("VPADDD %s, %s, %[2]s", g.V(firstMessageRegister+words[2*i]), a) })
	each(func(_ int, a, b, _, _ string) { g.I("VPADDD %s, %s, %[2]s", b, a) })
	each(func(_ int, a, _, _, d string) { g.I("VPXORD %s, %s, %[2]s", a, d) })
	each(func(_ int, _, _, _, d string) { g.I("VPRORD $%d, %s, %[2]s", blake3Rotations[half][0], d) })
	each(func(_ int, _, _, c, d string) { g.I("VPADDD %s, %s, %[2]s", d, c) })
	each(func(_ int, _, b, c, _ string) { g.I("VPXORD %s, %s, %[2]s", c, b) })
	each(func(_ int, _, b, _, _ string) { g.I("VPRORD $%d, %s, %[2]s", blake3Rotations[half][1], b) })
}

// eachChainLane calls emit for each 128-bit lane of Z0 to Z7, with the four words of a chaining value that
// the lane holds while the registers are not transposed. DI addresses the chaining values.
func (g generator) eachChainLane(emit func(register string, lane int, words string)) {
	for r := range 8 {
		for lane := range 4 {
			message := 4*lane + r%4
			emit(g.V(r), lane, fmt.Sprintf("%d(DI)", message*digestBytes+16*(r/4)))
		}
	}
}

// loadWideChains emits the loads of 16 chaining values into Z0 to Z7.
func (g generator) loadWideChains() {
	g.I("MOVQ from+8(FP), DI")
	g.eachChainLane(func(register string, lane int, words string) {
		if lane == 0 {
			g.I("VMOVDQU %s, %s", words, low(register))
		} else {
			g.I("VINSERTI32X4 $%d, %s, %s, %[3]s", lane, words, register)
		}
	})
	g.transpose4(g.Vs(0, 4), g.Vs(8, 12))
	g.transpose4(g.Vs(4, 8), g.Vs(8, 12))
}

// storeWideChains emits the stores of Z0 to Z7 to 16 chaining values.
func (g generator) storeWideChains() {
	g.I("MOVQ dst+0(FP), DI")
	g.transpose4(g.Vs(0, 4), g.Vs(8, 12))
	g.transpose4(g.Vs(4, 8), g.Vs(8, 12))
	g.eachChainLane(func(register string, lane int, words string) {
		g.I("VEXTRACTI32X4 $%d, %s, %s", lane, register, words)
	})
}

// loadWideBlock emits the loads of the next block of 16 rows into the message's registers. It overwrites
// Z8 to Z11. Each block is read with one load, because rows whose stride is a large power of two evict each
// other from the L1 cache. Like loadBlock, it requests the same block of the next batch.
func (g generator) loadWideBlock() {
	message := g.Vs(firstMessageRegister, firstMessageRegister+blockWords)
	t := g.Vs(8, 12)
	g.I("MOVQ SI, AX")
	for i := range 2 * len(message) {
		if i > 0 && i%batch == 0 {
			g.I("LEAQ (AX)(R8*8), AX")
		}
		if i < len(message) {
			g.I("VMOVDQU32 %s, %s", row("AX", i%batch, 0), message[i])
		} else {
			g.I("PREFETCHT1 %s", row("AX", i%batch, 0))
		}
	}
	for i := 0; i < len(message); i += 4 {
		g.transpose4(message[i:], t)
	}
	for i := range 4 {
		g.transposeLanes([]string{message[i], message[i+4], message[i+8], message[i+12]}, t)
	}
	g.I("ADDQ $%d, SI", blockBytes)
}

// transposeLanes emits the transposition of the four 128-bit lanes of four registers. It overwrites t.
func (g generator) transposeLanes(r, t []string) {
	for i := 0; i < 4; i += 2 {
		g.I("VSHUFI32X4 $0x44, %s, %s, %s", r[i+1], r[i], t[i])
		g.I("VSHUFI32X4 $0xee, %s, %s, %s", r[i+1], r[i], t[i+1])
	}
	for i := range 2 {
		g.I("VSHUFI32X4 $0x88, %s, %s, %s", t[i+2], t[i], r[2*i])
		g.I("VSHUFI32X4 $0xdd, %s, %s, %s", t[i+2], t[i], r[2*i+1])
	}
}
