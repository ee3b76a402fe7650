// Package capacity records the load of the cluster on the leader's disk, and serves the records to
// the capacity planner.
package capacity
