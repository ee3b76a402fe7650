// Package ntt implements the number-theoretic transform (NTT) over the two-adic subgroups of a
// field, and the low-degree extension (LDE) that is computed with it. It works on single contiguous
// columns and on the columns of row-major matrices.
//
// Committed rows are in bit-reversed order, as in Plonky3 (fri/src/two_adic_pcs.rs;
// docs/internals/protocol.md §7).
//
// For single columns, Forward maps coefficients in natural order to values in bit-reversed order,
// and Inverse does the opposite, so neither needs a permutation. These two functions are also the
// reference implementation for matrices.
//
// For matrices, Extend, Interpolate and Evaluate work on panels, which are groups of a few columns:
//
//	matrix --gather--> coefficients -----NTTs-----> values --scatter--> matrix
//	        (rows in any order)      (in a buffer, by cosets)
//
// Memory is therefore read once and written once, Extend works in place, and panels are independent
// of each other. Where a matrix has too few panels for the workers, ExtendInBlocks divides its rows as well.
//
// In a wide matrix, each row of a panel lies on another page. Where that costs more than two further passes over
// the matrix, Extend works on tiles, which are a few hundred columns of a block of rows (tiles.go).
//
// In the buffer, an NTT descends the factor tree of X^N - h^N (type tree), with one twiddle factor
// for each block of rows. The coset shift then costs nothing, and the values are produced in
// committed order. The inverse NTT ascends the same tree. Passes of up to four layers (type pass)
// run depth first, so that all passes except those at the root work in the L2 cache. A coset whose
// values are already known is copied. With AVX2, the passes also fetch rows of the matrix while
// they compute, and with AVX-512 they fetch the next tile (side.go).
//
// The command internal/gen generates the kernels of the passes for AVX-512, AVX2 and NEON, for both
// fields. Other CPUs use Go code.
//
// The twiddle factors for columns are computed on first use and cached for the life of the process.
// Factor trees are cached up to a limit. The only goroutines are those of the caller's For
// function. The package is safe for concurrent use on distinct matrices and columns.
//
// # Design of the kernels
//
//   - A panel is one cache line wide, because wider panels are slower from 2^15 rows on. A panel
//     whose columns do not fill whole vectors is packed (packed.go).
//   - A panel is not gathered in the order of its blocks, because all rows would then map to the
//     same set of every cache.
//   - With AVX2, non-temporal stores and other orders of the radices are no faster.
package ntt
