// Package cuda is the driver for NVIDIA's cards from Turing (sm_75) on. It needs their driver's library
// and no toolkit: the kernels are embedded as PTX.
//
// Called by prover/gpu. No goroutines; the library has threads.
package cuda

//go:generate go run ./internal/gen
