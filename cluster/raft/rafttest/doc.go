// Package rafttest provides an in-memory network for tests of code that uses cluster/raft. Its
// transports simulate delay, loss, partitions, one-way link failures and crashes, and work inside a
// testing/synctest bubble. A lost message causes no immediate error: the sender waits for its
// timeout, as it would for a host that is down.
//
// Delay and loss are determined by a seed, but the order in which goroutines run is not. The
// package starts no goroutines.
package rafttest
