// Package poseidon2 is prover/poseidon2 for Goldilocks. It implements Plonky3's Poseidon2Goldilocks of
// widths 8 and 12, with the default round constants or with any others.
//
// SpongeRows, CompressPairs and Search permute up to 128 states at a time with the vector kernels from
// internal/gen. They are fastest for multiples of 128. Permute takes one state. Those functions take two states
// at a time for their last few states, and on processors without vector kernels. On arm64, a scalar kernel in
// Montgomery form interleaves the partial rounds of the two states, because one state would leave the processor waiting.
//
// # Design of the vector kernels
//
//   - AVX2 and AVX-512 have no 64-bit multiplication with a high half, so the kernels compute in floating
//     point. A product then takes 16 instructions and a square 11, and sums need no reduction. Package
//     internal/plan describes the representation.
//   - All arithmetic is exact. The generator follows the bound of every limb through every permutation
//     that FromConstants accepts, and writes no kernel if an instruction could round.
//   - A kernel is one S-box, the external matrix, or a whole partial round. The states stay in the first-level cache between
//     kernels. The dependency chain of an S-box is long, so a kernel interleaves up to eight vectors. On Skylake, the S-box
//     then runs at about nine tenths of the rate of the vector ports, and only fewer instructions can make it much faster.
//   - Rows are loaded column by column. That costs 1 % of a permutation and serves any rate and any segments.
package poseidon2
