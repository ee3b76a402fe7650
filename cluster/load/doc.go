// Package load is the format rpp-load-1: what a cluster was asked for, which devices it had, and
// what they took (docs/formats/load.md).
//
// Leaders write its lines (cluster/internal/usage); 'rpp-node capacity' reads them.
//
// Pure functions, no goroutines. What always holds: a recording has no witness, no job's name and no
// tenant's; every number that was read is within its bounds.
package load
