// Package packet evaluates a table's expressions on packets (fixed-size batches) of committed rows.
// Package prover/engine/shard computes the quotient and the lookup columns from the results.
//
// Compile turns the expression graph into a program whose registers hold one value for each row of
// a packet. Common subexpressions are computed once, and values that are equal on all rows are
// scalars. Columns are loaded in groups of 16 when the first column of a group is needed. The
// evaluation order keeps values live for a short time, so that the registers stay in the L1 cache.
//
// A Machine runs the program in segments. Each segment is one call of an interpreter in assembly
// (64 rows per packet with AVX-512, 32 with AVX2 or NEON) or in portable Go (128 rows). At the end
// of a segment, its outputs are folded with powers of a challenge or passed to a callback. The
// Goldilocks copy of the package has its own interpreters, with 128 rows per packet, or 64 or 32 rows
// for a program with many registers.
//
// Input rows are read in place from row-major matrices: a Machine receives a slice for each row,
// and transposes the values in registers. The caller therefore decides which row is the next row.
//
// The package starts no goroutines. A Program is immutable and safe to share. A Machine is not safe
// for concurrent use. One assembly call runs at most segmentWeight instructions, about 20 µs.
package packet

//go:generate go run ./internal/gen
