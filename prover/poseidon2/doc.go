// Package poseidon2 implements the Poseidon2 permutation (Grassi, Khovratovich and Schofnegger,
// ePrint 2023/323) with Plonky3's parameters: the fields KoalaBear and BabyBear, widths 16 and 24,
// and Grain round constants. It also has the sponge without padding that hashes rows. FromConstants
// makes a permutation with other round constants or other numbers of rounds.
//
// gnark-crypto's Poseidon2 over the same fields has the same matrices, but different round counts
// and constants. It is a different function.
//
// Permute, Sponge and the linear layers are the portable reference implementation. SpongeRows,
// CompressPairs and PermuteLanes process many states at a time, and PermuteOne processes one. These
// four use the kernels from internal/gen if the CPU supports them, and Search uses the kernels for
// proof-of-work grinding. Package internal/plan defines the layout that the kernels and their table
// of constants share.
//
// The transcript, the Merkle trees and the circuits that prove Poseidon2 rounds use this package.
// The circuits read the constants and the linear layers through accessors. A Perm is immutable and
// safe to share, and all callers share the default instances. Permuting allocates no memory
// after its first call, and the package starts no goroutines.
//
// # Design of the kernels
//
//   - With AVX-512 and IFMA, the kernels use 52-bit products, because their sums need no correction.
//     On a Zen 5 core, 32-bit Montgomery arithmetic takes 77 ns per permutation instead of 48 ns.
//   - With AVX2, the kernels use integers. Floating-point fused multiply-add needs fewer
//     operations, but its dependency chains are too long for the core's instruction window.
//   - With AVX-512 but without IFMA, the integer kernels are those of AVX2 with 16 lanes. Up to eight states
//     still run on the AVX2 kernels.
//   - With AVX-512, SpongeRows and CompressPairs also have kernels in floating point, for up to 64 states.
//     They need a quarter fewer operations than the 32-bit kernels, because sums need no reduction.
//     The generator proves that they are exact, and they set their own rounding mode.
//   - Floating point does not always win: IFMA needs no more cycles on Zen, and some Xeons have only one
//     port for 512-bit floating point. So a process measures both kinds once it has hashed enough. See UseClock.
//   - Other round constants run on the same kernels, unless they exceed the limits of the floating-point
//     kernels' proof. Other numbers of rounds run only on the 32-bit kernels.
//   - The permutations of a transcript depend on each other and cannot run in parallel. A kernel
//     with half the lanes therefore serves the transcript and the Merkle levels that have few
//     nodes. On a Zen 5 core, it takes 0.49 µs per permutation of width 24, against 0.87 µs in Go.
//   - Rows are transposed in registers, because gather instructions are slower.
package poseidon2
