// Package timetoke implements the reference chain's record of validator uptime: one record for each
// address in a Merkle tree, and the rules by which hours are credited and decay.
//
// Hours are clock hours. A run of uptime begins on the hour (Open, Resume). After that, heartbeats
// prove uptime up to the time of the last heartbeat. Each full hour is credited once, when the
// heartbeats pass it, and each midnight subtracts one hour. Credit and decay are both differences
// of whole numbers of hours and days since 1970. No fraction of an hour is therefore lost or
// counted twice, and the decay is exact, wherever one proof ends and the next begins.
//
// The uptime family uses this package, and its proofs apply Credit. A program that maintains the
// tree uses it to compute the roots that those proofs name.
//
// A Ledger is not safe for concurrent use. Records are plain values. The package starts no
// goroutines.
package timetoke
