// Package source contains the source code of the GPU kernels, in a subset of OpenCL C 1.2, and
// prepends the prover's constants to it.
//
// The NTTs and the transpose exchange words within a group through shared memory, between barriers. A
// kernel has at most 17 KiB of shared memory, and OpenCL 1.2 guarantees 32 KiB. Groups are independent,
// and the only atomic operation is a minimum. No result therefore depends on the order in which the work
// items run; 'make gate-gpu-races' checks this. Kernel arguments are buffers and 32-bit words.
//
// Package prover/gpu and the PTX generator use this package. It starts no goroutines.
package source
