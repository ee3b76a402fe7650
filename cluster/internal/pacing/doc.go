// Package pacing moves large messages over links of any speed without delaying small ones.
//
// A worker's session carries heartbeats and renewals on the same stream as proofs and
// witnesses. On a slow link a whole proof can take longer than a lease, and the buffers on the
// way would hold every heartbeat behind it. So a large message is sent in fragments, each only
// after the one before was acknowledged, and heartbeats and renewals go in between. A Window
// sizes the fragments to the measured speed. On a fast link it soon lets messages pass whole.
//
// WorkerEnd and LeaderEnd wrap the two ends of a session. They fragment only if both releases
// say in Hello and Welcome that they can. While a report or a grant is in transit, they add its
// fence to the heartbeats, so that the scheduler keeps the lease. Each end has one goroutine,
// which has ended when Close returns.
package pacing
