// Package reporting implements the report that every node sends to the leader every two seconds.
// The node reports its keys, health, addresses and audit head. The leader answers with the voters,
// the agreed keys and the revocations, which is all that a worker knows about the replicated state.
//
// The leader keeps the reports in a Table, and Clones detects two processes that run with one node's
// identity. Neither is replicated: a new leader receives new reports within seconds.
package reporting
