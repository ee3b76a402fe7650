// Package leaderstate contains the leader's logic for one Raft term, as a state machine without I/O.
// It owns the scheduler, answers workers, asks the voters to verify finished proofs, and proposes the
// results to the log. It also submits each node of an aggregation when the node's children are released.
// The methods of Term are its inputs, and Effects returns the actions that the caller must perform.
//
// cluster/internal/leader runs it on a real node, and cluster/test/sim runs it in simulated time.
//
// The package starts no goroutines, and the owner must serialise all calls to a Term. NewSession and
// Session.Parse, which validate and hash a worker's messages, may run concurrently with those calls.
//
// The state machine is deterministic: the same inputs at the same times give the same effects.
// Safety does not depend on it. When a term ends, its leases are lost but its jobs are not, and a
// proof becomes visible only through a command that the replicated state machine checks.
package leaderstate
