// Package release decides when a proof may become visible: not before a quorum of voters
// has stored it, verified it against the job in its own state machine, and signed so.
//
// Three state machines without I/O say so, for nodes, bubble tests and the simulator alike. Submit
// orders what comes before a job is accepted; a Voter's Ballot signs for a proof; Gather is the
// leader's side: whom to ask, and what the answers amount to.
//
// What always holds: a decision to release carries receipts of distinct voters, at least
// a quorum of them, and at least one that was not given by the node that assembled the
// proof if there is another. Voter.Receipt has the only goroutine, which ends before it returns.
package release
