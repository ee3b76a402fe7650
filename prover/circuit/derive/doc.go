// Package derive derives proving keys and verifying keys from circuits. The result is the same on
// every machine, so a suspect key can be checked by deriving it again.
//
// A proving key is the verifying key plus the polynomials, the low-degree extensions (LDEs) and the
// Merkle tree of the preprocessed columns. NTT twiddle factors and compiled constraints are not
// stored, because recomputing them is faster than reading them.
//
// Kernels run on the device's workers. No goroutine outlives a call.
package derive
