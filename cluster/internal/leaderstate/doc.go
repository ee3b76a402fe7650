// Package leaderstate is all that a leader decides in one term, as a state machine without I/O: it owns
// the scheduler, answers workers, has finished proofs judged by the voters, and proposes what came
// of it. Inputs are the methods of Term; what is to be done about them comes from Effects.
//
// cluster/leader runs it on a node, cluster/test/sim in model time.
//
// No goroutines: the owner serialises all calls of a Term. NewSession and Session.Read, which
// check and hash what a worker sends, may run beside them.
//
// What always holds: equal inputs at equal times give equal effects. Nothing here is needed for
// safety: a lost term loses leases, not jobs, and a proof becomes visible only by a command that
// the replicated state machine checks.
package leaderstate
