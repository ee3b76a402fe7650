// Command gen writes the kernel of package linesum. Run it by "go generate" there.
package main

import "rpp-node/prover/internal/asm"

const weights = 4

// main emits func(sums *uint64, lines, weights *uint32, lineBytes, count, vectors int). The sums of one vector of words stay in
// registers for all count lines.
func main() {
	f := asm.NewFile(asm.AVX2)
	sums := f.Vs(0, 2*weights)
	f.Text("add", 0, 48)
	f.I("MOVQ sums+0(FP), DI")
	f.I("MOVQ lines+8(FP), SI")
	f.I("MOVQ lineBytes+24(FP), R8")
	f.I("MOVQ vectors+40(FP), CX")
	f.I("MOVQ count+32(FP), R9")
	f.I("IMULQ R8, R9")
	f.Loop("CX", 1, func() {
		for i, sum := range sums {
			f.I("VMOVDQU %d(DI), %s", i*f.Bytes(), sum)
		}
		f.I("MOVQ SI, AX")
		f.I("MOVQ weights+16(FP), BX")
		f.I("MOVQ count+32(FP), DX")
		f.Loop("DX", 1, func() { addVector(f, sums) })
		for i, sum := range sums {
			f.I("VMOVDQU %s, %d(DI)", sum, i*f.Bytes())
		}
		f.Advance("DI", len(sums)*f.Bytes())
		f.Advance("SI", f.Bytes())
	})
	f.Return()
	f.Write("kernels_avx2_amd64.s")
}

// addVector adds the words at AX, times the weights at BX, and goes on to the next line.
func addVector(f *asm.File, sums []string) {
	even, odd, weight, product := f.V(8), f.V(9), f.V(10), f.V(11)
	f.I("PREFETCHT0 (AX)(R9*1)") // The processor does not foresee the next block, whose lines are read side by side.
	f.I("VMOVDQU (AX), %s", even)
	f.I("VMOVSHDUP (AX), %s", odd)
	for k := range weights {
		f.I("VPBROADCASTD %d(BX), %s", 4*k, weight)
		for parity, words := range []string{even, odd} {
			f.I("VPMULUDQ %s, %s, %s", weight, words, product)
			f.I("VPADDQ %s, %s, %[2]s", product, sums[2*k+parity])
		}
	}
	f.I("ADDQ R8, AX")
	f.Advance("BX", 4*weights)
}
