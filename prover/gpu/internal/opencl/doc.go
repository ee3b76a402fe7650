// Package opencl is the driver for OpenCL 1.2. It passes the source code of the kernels to the
// vendor's compiler.
//
// Package prover/gpu uses it. It starts no goroutines, but the OpenCL library may have its own
// threads.
package opencl
