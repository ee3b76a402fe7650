// Package feed counts how the host supplies a GPU with work. It reads the trace that the CUDA stand-in
// (cmd/tools/standin) writes of a proof, and adds up the waits, the launches and the traffic in it.
//
// Only tests import this package. Its functions are pure, and it starts no goroutines.
package feed
