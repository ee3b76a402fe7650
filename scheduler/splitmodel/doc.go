// Package splitmodel models the time that a group of devices needs for one proof. It follows the steps of prover/engine/split:
// which member owns which shard, what a late joiner must repeat, and how a stalled member delays the others.
//
// A member is a participant of the group: the coordinator or a helper. A shard is a range of the proof's rows, and the
// unit of work. A block is a set of consecutive shards whose low-degree extension a member computes and stores as a whole.
//
// The cluster's simulator and the capacity planner both use it. They supply the time, the joins, the departures and the
// pauses. The package must not import scheduler, because the simulator checks the scheduler's predictions against this model.
// It is deterministic, and not safe for concurrent use.
package splitmodel
