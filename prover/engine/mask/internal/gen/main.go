// Command gen writes the kernel of package mask. Run it by "go generate" there.
package main

import (
	"encoding/binary"

	"rpp-node/prover/internal/asm"
)

const lanes = 8

// main emits func(words *field.Elem, vectors int, modulus uint32) int. The kernel stores a whole vector for each vector
// that it loads. A store never overtakes the loads, so the words can move in place.
func main() {
	f := asm.NewFile(asm.AVX2)
	table := f.Words("keptLanes", keptLanes()...)
	f.Text("accept", 0, 32)
	f.I("MOVQ words+0(FP), SI")
	f.I("MOVQ vectors+8(FP), CX")
	f.I("MOVL modulus+16(FP), AX")
	f.I("VMOVD AX, X0")
	f.I("VPBROADCASTD X0, Y0")
	f.I("LEAQ %s(SB), R8", table)
	f.I("MOVQ SI, DI")
	f.I("XORQ DX, DX")
	f.Loop("CX", 1, func() {
		f.I("VMOVDQU (SI), Y1")
		f.I("VPSRLD $1, Y1, Y1")
		f.I("VPCMPGTD Y1, Y0, Y2") // The signed comparison is right, because both sides are below 2^31.
		f.I("VMOVMSKPS Y2, AX")
		f.I("VPMOVZXBD (R8)(AX*8), Y2")
		f.I("VPERMD Y1, Y2, Y1")
		f.I("VMOVDQU Y1, (DI)(DX*4)")
		f.I("POPCNTL AX, AX")
		f.I("ADDQ AX, DX")
		f.Advance("SI", f.Bytes())
	})
	f.I("MOVQ DX, ret+24(FP)")
	f.Return()
	f.Write("kernels_avx2_amd64.s")
}

// keptLanes has eight bytes for each mask of eight bits. They begin with the numbers of the bits that are set.
func keptLanes() (words []uint32) {
	for mask := range 1 << lanes {
		kept := make([]byte, 0, lanes)
		for lane := range byte(lanes) {
			if mask>>lane&1 == 1 {
				kept = append(kept, lane)
			}
		}
		words = append(words, binary.LittleEndian.Uint32(kept[:4]), binary.LittleEndian.Uint32(kept[4:lanes]))
	}
	return words
}
