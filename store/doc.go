// Package store wraps a Pebble database so that its subpackages behave safely when a disk fails. A
// node has two databases: one for Raft (store/raftlog) and one for data (store/artifact,
// store/keycache and store/audit). Each subpackage owns its key prefixes (keyspace.go), and reads
// and writes only through a DB. Large values are stored as files next to the database (files.go),
// with the same guarantees.
//
// Invariants:
//
//   - This package never terminates the process. Pebble by itself does so when a write to its
//     write-ahead log (WAL) or its MANIFEST fails, and when it reads a damaged block.
//   - A synced write that returned nil survives a power failure. A write that returned an error may
//     or may not be present afterwards.
//   - After the first failed write, nothing in the directory changes. The directory is in the state
//     that a crash at that moment would have left, and opening it again recovers it.
//   - Damage is reported as ErrCorrupt on opening or on reading, and never returned as wrong data.
//     Opening also detects damage that Pebble would mistake for the end of its WAL or MANIFEST
//     (wal.go, manifest.go).
//
// Pebble must not continue after a failed write. If it does, Pebble v2 can panic without holding a
// lock that its deferred unlock expects, loop forever, or delete tables that the MANIFEST may still
// name. The file system that Pebble is given (gate.go) therefore records the fault and blocks
// forever, both in the failed call and in every later call that would change the directory. Commits
// run on their own goroutines, so their callers get the error immediately. The blocked goroutines,
// the directory lock and some memory remain until the process ends. Options.OnFault notifies the
// owner, which then stops the node.
//
// A DB is safe for concurrent use. It owns Pebble's goroutines, and one short-lived goroutine for
// each commit in progress. Close ends all of them, except those that are blocked by a disk failure.
package store
