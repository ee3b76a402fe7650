// Package storage opens the Pebble stores of a node and watches their disks. Every node has a data
// store for artifacts, keys and its audit log. A voter also has a store for Raft.
//
// Expiry deletes a voter's expired artifacts, timelines and load records, from one goroutine. Retention
// decides which artifacts have expired:
//
//   - A proof is kept while its job is in the replicated state. store.keep_proofs sets that time.
//   - A witness is kept while a job needs it, and for store.keep_witnesses after that.
//   - An artifact that belongs to no job is kept for an hour, because its job may not be committed yet.
package storage
