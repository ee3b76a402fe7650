// Package reach tracks the reachability of workers independently of gossip. A voter uses it to record
// which workers accept no incoming connections (because of NAT or a firewall), and which workers have
// a live session with the leader.
//
// The node dials and reports the outcome to a Table. The Table only decides when to dial again. It
// starts no goroutines and is safe for concurrent use.
package reach
