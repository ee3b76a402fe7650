// Package fakenet provides in-memory networks for tests of code that uses cluster/internal/replication/raft or cluster/internal/membership/gossip. They
// simulate delay, loss, partitions, one-way link failures and crashes, and work inside a testing/synctest bubble.
//
// A lost Raft message causes no immediate error: the sender waits for its timeout, as it would for a host that is down.
//
// Gossip packets behave like UDP: a sender never blocks, and a full queue drops packets. Streams are buffered pipes
// with deadlines. Data written to a failed link is lost, together with all later data, and the reader waits until
// its deadline.
//
// Delay and loss are determined by a seed, but the order in which goroutines run is not. The package starts no
// goroutines; it delays a packet with a timer.
package fakenet
