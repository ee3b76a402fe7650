// Package flat defines the constraint instruction set for GPUs, which run one thread for each row.
// Its instructions use columns directly as operands, whereas the CPU interpreters first load
// columns into registers.
//
// Package prover/air/packet generates these instructions, and prover/gpu runs them. The package
// contains only data and starts no goroutines.
package flat
