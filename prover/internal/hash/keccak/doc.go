// Package keccak implements the Keccak-f[1600] permutation (Bertoni, Daemen, Peeters and Van
// Assche, The Keccak reference 3.0; FIPS 202, section 3) and the two hashes that Plonky3 builds on
// it: Keccak-256 over bytes with the original padding, and a sponge over 64-bit lanes without
// padding.
//
// The batch functions (LaneSpongeRows, LaneSpongeSegments, CompressPairs, Sum256Segments,
// Sum256Pairs and PermuteBatch) run on the kernel set that prover/platform/kernels has selected. They
// process eight states in parallel with AVX-512, 16 with AVX2, two with NEON, or one at a time in
// Go. The NEON kernels use the SHA-3 instructions if the CPU has them, unless GODEBUG contains
// cpu.sha3=off. The command internal/gen generates the assembly. Go cannot preempt assembly, so each
// kernel call is kept well under 100 µs.
//
// The Keccak configurations of the transcript and of the Merkle trees use this package. The Keccak
// circuit reads its round constants and rotation offsets. The package has no state, starts no
// goroutines and allocates no memory.
//
// # Design of the kernels
//
// AVX2 has no rotation, and three instructions for each of them would make up almost half of a round.
// Its states are therefore bit-sliced. A lane of 16 states consists of four vectors, called slices.
// Bit 4p + j of the lane of state 8h + s is bit s of byte p in half h of slice j. A rotation then
// selects another slice, and rotates its bytes with one instruction. The conversion costs less than
// a tenth of a permutation. PermuteBatch takes plain lanes, so it permutes four states at a time without slicing.
//
// A kernel works on one group of states, because alternating between two groups in memory is
// slower by a quarter. Keccak-256 over bytes costs a few percent more than the sponge over lanes,
// and a row whose width is a multiple of 34 words needs one more permutation for its padding.
package keccak
