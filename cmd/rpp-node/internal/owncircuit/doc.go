// Package owncircuit prepares the files of a user's own circuit for a cluster, and makes a sample of
// such files. The commands, the demo and the engine of the Rust crate use it, so the same circuit,
// statement and traces are the same job for all of them. The package starts no goroutines.
package owncircuit
