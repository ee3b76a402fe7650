// Package poseidon2 is the Poseidon2 permutation (Grassi, Khovratovich and
// Schofnegger, eprint 2023/323) with Plonky3's parameters: KoalaBear and BabyBear,
// widths 16 and 24, Grain round constants, and the sponge without padding that hashes
// rows with it. FromConstants makes a permutation with other round constants or other
// numbers of rounds.
//
// gnark-crypto's Poseidon2 over the same fields has the same matrices but other round
// numbers and constants: it is another function.
//
// Permute, Sponge and the linear layers are portable and are the reference. SpongeRows,
// CompressPairs and PermuteLanes do the same for many states at a time, and PermuteOne for
// one, by the kernels of internal/gen where the processor has them; internal/plan is what
// these and the table of their constants agree on. Search tries proofs of work by them.
//
// Called by the transcript, the Merkle commitments and the circuits whose rows are
// Poseidon2 rounds; the last read the constants and linear layers through accessors.
// No goroutines. A Perm is never written after it is made, so callers may share
// it, and all share the default ones; permuting allocates nothing.
//
// # Design of the kernels
//
//   - With AVX-512, the kernels use 52-bit products, because their sums need no correction. On a
//     Zen 5 core, 32-bit Montgomery arithmetic takes 77 ns per permutation instead of 48 ns.
//   - With AVX2, the kernels use integers. Floating-point fused multiply-add needs fewer
//     operations, but its dependency chains are too long for the core's instruction window.
//   - Other round constants run on the same kernels. Other numbers of rounds run on the AVX2
//     kernels, even if the CPU has AVX-512.
//   - The permutations of a transcript depend on each other and cannot run in parallel. A kernel
//     with half the lanes therefore serves the transcript and the Merkle levels that have few
//     nodes. On a Zen 5 core, it takes 0.49 µs per permutation of width 24, against 0.87 µs in Go.
//   - Rows are transposed in registers, because gather instructions are slower.
package poseidon2
