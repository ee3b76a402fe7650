// Package workcost computes the work of a proof from its key and its size. The capacity planner uses the ratio of two such
// figures to derive the time of a job that nobody has measured. The package has only pure functions.
package workcost
