// Package source contains the source code of the GPU kernels, in a subset of OpenCL C 1.2, and
// prepends the prover's constants to it.
//
// The work items of a kernel are independent: there is no local memory and no barrier, and the only
// atomic operation is a minimum. No result therefore depends on the order in which the items run.
// Kernel arguments are buffers and 32-bit words.
//
// Package prover/gpu and the PTX generator use this package. It starts no goroutines.
package source
