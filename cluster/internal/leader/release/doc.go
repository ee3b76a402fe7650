// Package release decides when a proof may be published to clients. First, a quorum of voters must
// each store the proof, verify it against the job in their own state machine, and sign a receipt.
//
// The package has three state machines without I/O, which real nodes, virtual-time tests and the
// simulator all use. Submit orders the steps before a job is accepted. A Voter's Ballot signs the
// receipt for a proof. Gather runs on the leader: it chooses the voters to ask and evaluates their
// answers.
//
// A decision to release has receipts from at least a quorum of distinct voters. If there is a voter
// other than the node that assembled the proof, at least one receipt comes from such a voter.
//
// Voter.Receipt starts the only goroutine, which exits before the method returns.
package release
