// Package majority has the two decisions that need a majority of the voters. A job is accepted once they have stored
// its witness. A proof is released once they have each stored it, verified it against the job in their own state
// machine, and signed a receipt.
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
package majority
