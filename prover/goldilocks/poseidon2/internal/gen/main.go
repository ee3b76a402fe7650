// Command gen writes the kernels of package poseidon2, after it has proved that their arithmetic is exact.
// Run it by "go generate" there.
package main

import (
	"fmt"
	"strings"

	"rpp-node/prover/goldilocks/poseidon2/internal/plan"
	"rpp-node/prover/internal/asm"
)

var names = [plan.Kernels]string{"carry", "settle", "sbox", "external", "internal"}

func main() {
	widths := []int{8, 12}
	for _, isa := range []asm.ISA{asm.AVX2, asm.AVX512} {
		for _, width := range widths {
			prove(isa, width, plan.Steps)
		}
		f := &file{File: asm.NewFile(isa)}
		f.load()
		f.store()
		for k := range plan.External {
			f.kernel(names[k], k, widths[0])
		}
		for _, width := range widths {
			for k := plan.External; k < plan.Kernels; k++ {
				f.kernel(fmt.Sprint(names[k], width), k, width)
			}
		}
		if isa == asm.AVX2 {
			for _, width := range widths {
				f.permuteOne(width)
			}
		}
		f.Words64("literals", f.literals...)
		f.Write("kernels_" + strings.ToLower(isa.Suffix()) + "_amd64.s")
	}
	writeNEON(widths)
}

func (f *file) kernel(name string, k plan.Kernel, width int) {
	f.Text(name, 0, 32)
	f.I("MOVQ row+0(FP), %s", row)
	f.I("MOVQ scratch+8(FP), %s", scratch)
	f.I("MOVQ c+16(FP), %s", constant)
	f.I("MOVQ size+24(FP), BX")
	f.loop(k, width)
	f.Return()
}
