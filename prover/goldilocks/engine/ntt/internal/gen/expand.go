package main

// factorBytes is the size of a twiddle factor.
const factorBytes = 24

// emitExpand writes the kernel that converts the nodes of a tree to twiddle factors, for AVX2.
func emitExpand(w arithmetic) {
	w.Text("expand", 0, 8)
	c, d, sum := w.toFactor(w.load("VMOVDQU", "(SI)"))
	for i, name := range []string{"VUNPCKLPD", "VUNPCKHPD"} {
		pair := w.integer(name, d, c)
		w.write(pair, func() {
			w.I("VMOVUPD %s, %d(DX)", lowHalf(pair), i*factorBytes)
			w.I("VEXTRACTF128 $1, %s, %d(DX)", pair.at, (i+2)*factorBytes)
		})
	}
	for i, v := range []*value{sum, w.integer("VPERMPD $0xee,", sum)} {
		w.write(v, func() {
			for j, name := range []string{"VMOVLPD", "VMOVHPD"} {
				w.I("%s %s, %d(DX)", name, lowHalf(v), (2*i+j)*factorBytes+16)
			}
		})
	}
	w.I("MOVQ p+0(FP), DI")
	w.I("MOVQ pass_nodes(DI), SI")
	w.I("MOVQ pass_factors(DI), DX")
	w.I("MOVQ pass_run(DI), CX")
	w.Loop("CX", 4, func() {
		w.flush()
		w.Advance("SI", 32)
		w.Advance("DX", 4*factorBytes)
	})
	w.Return()
}
