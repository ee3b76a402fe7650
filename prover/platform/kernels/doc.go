// Package kernels selects the set of vector kernels that this process uses: AVX-512, AVX2, NEON or
// portable Go. The packages with kernels (field, poseidon2, keccak, bytehash, ntt and air) call
// Active on every operation. The choice affects only speed, and never changes a result.
//
// The default is the best set that the CPU supports. The environment variable RPP_KERNELS overrides
// the default, and Use overrides both. Commands call Use for the flag --device before they do any
// work, and tests call it to run each set in turn. Use and Select must not be called while
// kernels are running. The package starts no goroutines.
//
// With AVX-512, Poseidon2 has kernels of two kinds of Arithmetic. The variable and Select can force
// one of them. Otherwise package poseidon2 measures which is faster.
package kernels
