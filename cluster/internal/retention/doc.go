// Package retention deletes the artifacts that a voter no longer has to keep.
//
//   - A proof is kept while its job is in the replicated state. store.keep_proofs sets that time.
//   - A witness is kept while a job needs it, and for store.keep_witnesses after that.
//   - An artifact that belongs to no job is kept for an hour, because its job may not be committed yet.
//
// One round deletes everything that is due. The node calls Collect from one goroutine.
package retention
