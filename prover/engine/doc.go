// Package engine is the one call between a caller and package driver. The Rust crate's pipe, the commands, a worker's devices
// and the packages p3, family and aggregate all prove through it. It imports no built-in circuit.
//
//   - Options are the same for every kind of circuit, and for the 31-bit fields and Goldilocks.
//   - Key holds the commitment to a circuit's preprocessed columns. BuildKey makes the kind of key that a plan names.
//   - Order is the proof of any circuit. It plans and admits the proof or follows the caller's plan, gets the traces from their
//     owner, proves, and finds the row that makes a trace invalid.
//
// This package is not promised, but package proving has promised aliases of its errors and results. It uses no clock and no
// files, and no goroutine outlives a call. Admit and an Order without a plan set the heap limit of the whole process.
package engine
