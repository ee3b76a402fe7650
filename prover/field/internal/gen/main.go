// Command gen generates the vector kernels of package field. For each instruction set, it writes
// one file for base-field vectors, one for sums over rows and one for extension-field vectors.
//
// The kernels work for both primes, because p and p^-1 mod 2^32 are arguments. The comment on each
// kernel states which registers it uses. A kernel overwrites only what it owns.
package main

import (
	"strings"

	"rpp-node/prover/internal/asm"
)

func main() {
	for _, isa := range []asm.ISA{asm.AVX2, asm.AVX512} {
		for _, part := range []struct {
			name string
			emit func(*kernel)
		}{{"vector", vectors}, {"rows", rows}, {"ext", extensions}} {
			k := &kernel{Arith: &asm.Arith{File: asm.NewFile(isa)}}
			k.masks()
			part.emit(k)
			k.Write(part.name + "_" + strings.ToLower(isa.Suffix()) + "_amd64.s")
		}
	}
	writeNEON()
}
