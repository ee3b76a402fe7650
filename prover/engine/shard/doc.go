// Package shard computes the part of a proof that belongs to one shard, which is a contiguous range
// of committed rows. With 2^s shards, shard j holds rows [j·M, (j+1)·M) of every table that is tall
// enough to be divided, where M = height/2^s. Committed rows are in bit-reversed order, so this
// range is a coset. It can be computed without extending the whole table, it forms one complete Merkle subtree, and its
// FRI folds use no other rows. docs/internals/architecture.md explains the algebra. For example, row i of 8 committed
// rows holds the value at g·ω^rev(i), where ω has order 8:
//
//	row i     0 1 2 3 | 4 5 6 7
//	rev(i)    0 4 2 6 | 1 5 3 7
//	shard     g·⟨ω²⟩  | g·ω·⟨ω²⟩
//
// A matrix or tree that is divided in this way is called sharded (or cut, in some exported names). A commitment, or
// round, is a set of matrices under one Merkle tree.
//
// A Participant holds one device's data for one job: the traces, and the rows, subtrees and
// codewords of the shards that it has worked on. The result of a Step is a pure function of the
// job, the step and the shard. Unless Step.Keep is set, every participant returns the same bytes, regardless of how
// often and in which order steps are requested. A participant computes any missing intermediate data from the traces
// and the step.
//
// In a hiding proof, a participant masks each matrix before it extends it (masks.go), and derives the
// salts of the Merkle trees as it hashes them (salts.go). A second participant confirms the masks that only the
// coordinator applies (confirm.go). The types are generic over the element type of the extension field, and narrow.go
// has their instances for field.E.
//
// Package prover/engine/stark is the coordinator. It owns the transcript and the crown (the tables and
// tree levels that are too small to divide), and sends steps through a Runner. InProcess is the Runner
// for a single process. A Participant is not safe for concurrent use, except that its traces can be
// recovered at any time (recover.go). Kernels run on the device's workers.
package shard
