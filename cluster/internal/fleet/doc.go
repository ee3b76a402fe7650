// Package fleet detects workers that have disappeared from the cluster.
//
// The leader reports contact with workers and the elapsed time to a Watch. The Watch reports whether
// a worker is present, so that preloading, key rotation and upgrades do not wait for a machine that
// no longer exists. It also reports which pool workers are due for removal.
//
// A Watch does no I/O and reads no clock. Its state is not replicated: a new leader starts with an
// empty Watch and gives every worker time to report.
package fleet
