// Package shard does the work on one shard of a proof. A shard is a node of the binary
// tree over committed rows: at depth s, shard j holds rows [j·M, (j+1)·M) of every table
// tall enough to be cut, M = height/2^s. Because committed rows are bit-reversed, that is
// a coset: one NTT of size M, one complete Merkle subtree, and folds that stay inside.
// docs/architecture.md has the algebra.
//
// A Participant holds what one device knows of one job: the traces, and the rows, subtrees and
// codewords of the shards it has worked on. The result of a Step for a shard is a pure function
// of the job, the step and the shard: any participant gives the same bytes, however often and in
// whatever order it is asked. What it lacks for that it makes from the traces.
//
// prover/stark conducts: it owns the transcript and the crown (tables and levels too
// narrow to cut), and sends steps through a Runner. Local is the one for a single
// process. A Participant belongs to one goroutine at a time; kernels use the device's
// workers.
package shard
