// Package splitmodel models the time that a group of devices needs for one proof. It follows the steps of prover/split:
// which member owns which shard, what a newcomer must repeat, and how a member that stands still holds up the others.
//
// The cluster's simulator and the capacity planner both use it. They supply the time, the joins, the departures and the
// pauses. The package must not import scheduler, because the simulator judges the scheduler's predictions by this model.
// It is deterministic, and not safe for concurrent use.
package splitmodel
