// Package workerstate contains a worker's logic, as a state machine without I/O. It decides which parts the worker
// accepts, runs, reports and abandons (docs/internals/worker.md). A part is one device's work on one job: a whole
// proof, or a share of a split proof. The methods of State are the inputs, and State.Effects returns the actions that
// the owner of the State must perform.
//
// cluster/worker runs it on a real node, and cluster/test/sim runs it in simulated time.
//
// The package starts no goroutines, and the owner must serialise all calls. The exceptions are State.Parse, the methods
// of a Session, and the methods of Part that record progress, so that neither work nor a lock can delay a heartbeat.
//
// Invariants:
//
//   - The same inputs at the same times give the same effects.
//   - Each part is recorded under exactly one fence, the ID of its lease.
//   - A device has at most MaxWaiting waiting parts and one running part, besides a part that is paused.
package workerstate
