// Package capability says which users' circuits a device can run (docs/reference/gpu.md, "Users' circuits").
//
// Needs derives a Set from a circuit's system. A device announces a Set, and runs the circuits whose
// needs it contains. The needs depend on the circuit alone, so the cluster's log records them. For
// the same reason, a released bit never changes its number or its meaning.
//
// The leader, workers, package engine and package gpu use this package. All functions are pure.
package capability
