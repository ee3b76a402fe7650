// Package view answers what a node knows about its cluster: the members, the leader, the agreed
// keys and the trust record. A voter reads the answers from its replicated state. A worker has no
// such state, and uses the leader's latest answer to its report.
//
// No method waits for the network, so an answer may be slightly out of date.
package view
