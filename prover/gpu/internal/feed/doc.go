// Package feed measures how well the host keeps a GPU supplied with work, without a GPU.
//
// It reads the trace that the CUDA stand-in (cmd/tools/standin) writes of one proof, counts the waits
// and the traffic in it, and simulates several such proofs on one modelled GPU. The host's times are
// measured. The GPU's times are estimates; prover/gpu/README.md lists the assumptions.
//
// Only tests import this package. Its functions are pure, and it starts no goroutines.
package feed
