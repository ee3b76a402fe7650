// Package ntt is prover/engine/ntt for Goldilocks. The functions on single columns are copies, and serve as the
// reference. The transforms of matrices have their own design, which needs no buffer of a matrix's height and
// no table of twiddle factors.
//
// A tall matrix is divided into blocks of consecutive rows. The top layers of the factor tree (see treeKey)
// combine rows of different blocks, and the layers below them stay within a block. An extension takes three
// parallel loops, which work in the output (blocks.go):
//
//  1. The inverse layers within each block.
//  2. For each strip, which is a run of elements at the same place in every block: the inverse top layers, the
//     division by the height, and the forward top layers of every coset.
//  3. The forward layers within each block of each coset.
//
// Each task converts a tile, which is a strip or a few columns of a block, into a buffer that fits the second
// cache. It runs passes of two layers there and converts the tile back (tile.go). It computes its own twiddle
// factors, and its passes prefetch the next tile.
//
// # Design of the kernels
//
// The command internal/gen generates the kernels for AVX2, AVX-512 and arm64. Other CPUs use Go code on canonical
// words. The arm64 kernels work on single words in general registers, with twiddle factors in Montgomery form. Their
// butterflies take 12 or 13 instructions, and they do not prefetch.
//
// In a buffer, the amd64 kernels hold an element as two integers a + b·2^32 in doubles, in two planes. A product with a
// twiddle factor takes 15 instructions, and fused multiply-add makes it exact. No layer reduces the limbs, which
// grow by one bit in each. The generator proves that they stay exact for a tile of up to 2^16 rows.
//
//   - A buffer has no padding between rows, so narrow matrices fill the vectors in every pass but the one at the
//     leaves. That pass has kernels of its own for two columns, the width of the quadratic extension.
//   - With AVX2, non-temporal stores are slower. So are smaller blocks, whose strips touch more pages.
//
// The only goroutines are those of the caller's For function. The package is safe for concurrent use on
// distinct matrices and columns.
package ntt
