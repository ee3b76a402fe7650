// Command gen writes the kernels of package poseidon2, and proves that those in floating point are exact.
// Run it by "go generate" there.
package main

import (
	"slices"

	"rpp-node/prover/internal/asm"
	"rpp-node/prover/poseidon2/internal/plan"
)

func main() {
	f := asm.NewFile(asm.AVX512)
	transpositions(f)
	for _, name := range names() {
		k := &kernel{File: f, Instance: plan.Instances[name], halves: both[:]}
		k.permute(string(name))
	}
	f.Write("kernels_avx512_amd64.s")
	f = asm.NewFile(asm.AVX512)
	for _, name := range names() {
		k := &kernel{File: f, Instance: plan.Instances[name], halves: both[:1]}
		k.permute("Few" + string(name))
	}
	f.Write("kernels_few_avx512_amd64.s")
	writeFloat("kernels_float_avx512_amd64.s")
	for isa, path := range map[asm.ISA]string{
		asm.AVX2:   "kernels_avx2_amd64.s",
		asm.AVX512: "kernels_narrow_avx512_amd64.s",
		asm.NEON:   "kernels_neon_arm64.s",
	} {
		f = asm.NewFile(isa)
		if isa != asm.AVX512 { // Both kinds of AVX-512 kernels use the transpositions above.
			transposeNarrow(f)
		}
		if isa != asm.NEON {
			fetchBlock(f)
		}
		for _, name := range names() {
			permuteNarrow(f, name)
		}
		f.Write(path)
	}
}

func names() (out []plan.Name) {
	for name := range plan.Instances {
		out = append(out, name)
	}
	slices.Sort(out)
	return out
}
