// Package gpus connects prover/gpu to a worker's device process, whose own package must not import
// prover/gpu.
//
// The programs that run as device processes call it. It starts no goroutines.
package gpus
