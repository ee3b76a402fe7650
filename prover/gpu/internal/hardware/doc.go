// Package hardware owns an open GPU: its driver, its memory, the transfers, and the failures. It counts 32-bit words, and
// knows nothing of fields or proofs. Package steps proves with it.
//
// The methods of a GPU only queue work: kernels, and copies through pinned memory (transfer.go). Small inputs and
// results are copied in batches (batch.go). The host waits when it asks for the results.
//
// The first error of a job is kept. Later calls do nothing, so the code between two waits does not need to check for errors.
//
// No goroutine outlives a call. A GPU runs one job at a time, and is not safe for concurrent use.
package hardware
