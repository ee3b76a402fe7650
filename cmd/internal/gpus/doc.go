// Package gpus joins prover/gpu to the process of a worker's device, which must not import it.
//
// Called by the programs that are such processes. No goroutines.
package gpus
