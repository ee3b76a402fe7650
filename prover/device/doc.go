// Package device defines the interface to the prover's compute kernels, and implements it for the
// CPU. A kernel is a pure function: its output does not depend on the device or on the number of
// workers. GPUs use a different interface, shard.Accelerator.
//
// The packages prover/shard and prover/stark and key derivation use this package. A call may start
// goroutines, which end before it returns. Only one job at a time may use a Device.
package device
