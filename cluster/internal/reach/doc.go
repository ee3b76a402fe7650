// Package reach keeps what a voter knows about workers apart from gossip: which of them accept
// no connections (NAT, a firewall), and which have a live session with the leader.
//
// The node dials and tells a Table the outcome; the Table only decides when to dial again. It
// starts no goroutines, and it is safe for concurrent use.
package reach
