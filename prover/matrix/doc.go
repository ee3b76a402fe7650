// Package matrix provides row-major matrices over a base field, for traces and low-degree
// extensions (LDEs). Large matrices are stored in buffers from prover/platform/memory: Get acquires a
// buffer, and Put releases it. The creator of a Matrix owns it until Put. The package starts no
// goroutines.
package matrix
