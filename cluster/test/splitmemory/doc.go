// Package splitmemory reports the peak memory of each participant of a split proof, without a cluster.
//
// Each participant is a new process that runs the product's prover on one thread. The package works only on Linux.
package splitmemory
