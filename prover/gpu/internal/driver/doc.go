// Package driver defines the interface through which prover/gpu uses OpenCL and CUDA, and loads
// their libraries without cgo. A program that includes this loading code needs glibc's dynamic
// loader. The build tag nogpu leaves the code out.
//
// The package starts no goroutines. A Driver is not safe for concurrent use.
package driver
