// Package relaycost measures how long one core of this machine needs to receive a byte of a split proof's traces, and to
// pass it on. Workers report this relay time to the leader, whose scheduler predicts transfers with it. The capacity
// planner uses it too.
//
// The time does not follow from the prover's speed. It depends on the kernel, on the memory, and on other instructions
// than those of the prover.
package relaycost
