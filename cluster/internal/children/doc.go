// Package children finds the proofs that a node of an aggregate is made from. The leader lists them in a
// grant, a voter opens exactly these to the holder of the lease, and the reference device reads them.
//
// The package only reads the replicated state that it is given. It does no I/O and starts no goroutines.
package children
