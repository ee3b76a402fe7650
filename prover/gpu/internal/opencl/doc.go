// Package opencl is the driver for OpenCL 1.2: the vendor's compiler gets the kernels' text.
//
// Called by prover/gpu. No goroutines; the library may have threads.
package opencl
