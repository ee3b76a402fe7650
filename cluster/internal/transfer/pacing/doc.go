// Package pacing sends large messages over links of any speed without delaying small messages.
//
// A worker's session carries heartbeats and lease renewals on the same stream as proofs and
// witnesses. On a slow link, sending a proof can take longer than a lease lasts, and heartbeats would
// wait behind it in the network's buffers. A large message is therefore sent in fragments. Each
// fragment is sent only after the previous fragment was acknowledged, and heartbeats and renewals are
// sent in between. A Window adapts the fragment size to the measured speed. On a fast link it soon
// sends messages whole.
//
// WorkerEnd and LeaderEnd wrap the two ends of a session. While a report or a grant is in transit,
// they add its fence to the heartbeats, so that the scheduler keeps the lease. Each end has one
// goroutine, which has exited when Close returns.
//
// WithProgress tells a caller that the transfers of its context still advance.
package pacing
