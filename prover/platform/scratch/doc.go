// Package scratch pools the working memory of kernels. Such memory holds values that derive from a
// witness, and a sync.Pool alone would give no way to overwrite them after a hiding proof.
//
// The NTT and Poseidon2 packages take its buffers, and memory.Wipe overwrites the idle buffers. The
// package is safe for concurrent use and starts no goroutines. A buffer has one user from Get until Put.
package scratch
