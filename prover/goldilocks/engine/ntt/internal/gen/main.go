// Command gen writes the kernels of package ntt for Goldilocks. Run it by "go generate" there.
package main

import (
	"strings"

	"rpp-node/prover/internal/asm"
)

// kernels has one kernel for each kind of pass in package ntt.
var kernels = []kernel{
	{name: "load", fromMatrix: true},
	{name: "store", toMatrix: true},
	{name: "scale", scale: true},
	{name: "forward2", layers: 1},
	{name: "forward4", layers: 2},
	{name: "forwardFirst", layers: 2, fromMatrix: true},
	{name: "forwardLast", layers: 2, toMatrix: true},
	{name: "forwardPairs", layers: 2, toMatrix: true, pairs: true},
	{name: "inverse2", layers: 1, inverse: true},
	{name: "inverse4", layers: 2, inverse: true},
	{name: "inverseFirst", layers: 2, inverse: true, fromMatrix: true},
	{name: "inversePairs", layers: 2, inverse: true, fromMatrix: true, pairs: true},
	{name: "inverseLast", layers: 2, inverse: true, toMatrix: true},
}

func main() {
	proveBounds(maxLayers)
	for _, isa := range []asm.ISA{asm.AVX2, asm.AVX512} {
		f, constants := asm.NewFile(isa), new(pool)
		f.I(`#include "go_asm.h"`)
		for _, k := range kernels {
			if !k.pairs || isa == asm.AVX2 {
				k.emit(newArithmetic(f, constants))
			}
		}
		if isa == asm.AVX2 {
			emitExpand(newArithmetic(f, constants))
		}
		constants.write(f)
		f.Write("kernels_" + strings.ToLower(isa.Suffix()) + "_amd64.s")
	}
	writeNEON()
}

// newArithmetic starts the flow of a kernel.
func newArithmetic(f *asm.File, constants *pool) arithmetic {
	constants.held = map[uint64]*value{}
	return arithmetic{flow: &flow{File: f, free: f.Vs(0, f.Registers())}, constants: constants}
}
