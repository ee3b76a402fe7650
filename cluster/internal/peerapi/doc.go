// Package peerapi is the client with which a node calls another node, or joins a cluster. It starts no goroutines.
//
// The parts of a node use it in place of api.Client, which has five times as many calls. In every package, Go
// compiles connect's generic types again for each call that the package can reach, even through an unexported field.
package peerapi
