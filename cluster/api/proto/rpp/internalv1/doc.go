// Package internalv1 contains the messages that nodes send to each other: for joining, between
// peers, and between workers and the leader.
//
// It is generated from proto/rpp/internal/v1, and the services keep that name on the wire. The Go
// package has a different name, because the rest of the cluster could not import it from a folder
// named internal. The package starts no goroutines.
package internalv1
