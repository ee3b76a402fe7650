// Package retention deletes the artifacts that a voter no longer has to keep.
//
//   - A proof is kept as long as the replicated state has its job, which store.keep_proofs decides.
//   - A witness is kept while a job needs it, and for store.keep_witnesses after that.
//   - Anything that no job accounts for is kept for an hour, because its job may not be committed yet.
//
// One round deletes everything that is due. The node calls Collect from one goroutine.
package retention
