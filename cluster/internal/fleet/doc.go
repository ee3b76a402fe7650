// Package fleet decides which workers are gone.
//
// The leader tells a Watch what it hears from workers and how much time passes. The Watch
// answers whether a worker is present, so that preloading, key rotation and upgrades do not
// wait for a machine that no longer exists, and which pool workers are due for removal.
//
// A Watch does no I/O and reads no clock. Nothing in it is replicated: a new leader starts
// with an empty Watch and gives every worker time to report.
package fleet
