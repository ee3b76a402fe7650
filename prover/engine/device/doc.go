// Package device defines the interface to the prover's compute kernels, and implements it for the
// CPU. A kernel is a pure function: its output does not depend on the device or on the number of
// workers. GPUs use a different interface, shard.Accelerator.
//
// The packages prover/engine/shard and prover/engine/stark and key derivation use this package. A call may start
// goroutines. Their work is done when it returns, and they end a fraction of a millisecond later unless
// another call needs them. Only one job at a time may use a Device.
package device
