// Package fleet detects workers that have disappeared from the cluster or cannot be dialled.
//
// The leader reports contact with workers and the elapsed time to a Watch. The Watch reports whether
// a worker is present, so that preloading, key rotation and upgrades do not wait for a machine that
// no longer exists. It also reports which pool workers are due for removal.
//
// A Watch does no I/O and reads no clock. Its state is not replicated: a new leader starts with an
// empty Watch and gives every worker time to report.
//
// Reach records, independently of gossip, which workers accept no incoming connections (because of NAT
// or a firewall), and which workers have a live session with the leader. The node dials and reports the
// outcome, and Reach decides when to dial again.
package fleet
