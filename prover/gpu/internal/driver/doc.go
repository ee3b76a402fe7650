// Package driver is what prover/gpu needs of OpenCL and of CUDA, and the loading of their libraries
// without cgo. That makes a program need glibc's loader; the build tag nogpu leaves it out.
//
// No goroutines. A Driver belongs to one at a time.
package driver
