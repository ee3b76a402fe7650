//width:any

package engine

import (
	"rpp-node/prover/engine/stark/footprint"
)

// Memory must be predicted before a proof begins, to choose a device and a way of proving that fit. This file has the
// types of two such predictions: KeyMemory for a proving key, and Split for a proof that several devices (participants)
// compute together.
//
// The directive above says that the file does not depend on the width of a field element, so the generator of
// prover/goldilocks refers to it instead of copying it.

// MaxLogShards bounds log2 of the number of shards (ranges of rows) of a split proof. With more shards, the proof's
// steps would not fit the journal in which a participant records them.
const MaxLogShards = 5

// ParticipantMemory is the memory of one participant of a split proof.
type ParticipantMemory = footprint.ParticipantMemory

// KeyMemory is the predicted memory of a proving key, in bytes, as KeyPlan.Memory computes it. A key is the commitment
// to a circuit's preprocessed columns. An ordinary key stores their whole low-degree extension (LDE). A compact key
// stores a part of it, and recomputes the rest when a proof needs it.
type KeyMemory struct {
	Heap, Tree int64 // what the key holds in the Go heap, and its Merkle tree, which lies outside the heap
	Building   int64 // further memory while the key is built
	Querying   int64 // further memory in each proof
	Omitted    int64 // the rows of the LDE that a compact key does not store
	Dropped    int64 // the values before extension that the key does not keep (see CompactKey.WithValues)
	// FootprintShare is what a proof's footprint (its total predicted memory) already counts for the key. Parallel
	// proofs share the key, so they need this amount only once.
	FootprintShare int64
}

// Bytes is the memory that a process needs for holding the key. It adds 1/16 of the heap for the garbage collector.
func (m KeyMemory) Bytes() int64 { return m.Heap + m.Heap/16 + m.Tree }

// FootprintCorrection returns the amount that the planner adds to a proof's footprint so that it reflects this key.
//
// Package footprint predicts a whole proof, and assumes an ordinary key in place of a kind that it does not model. The
// correction is what the key needs during the proof, less what was assumed. For example, if a compact key holds 180 MB
// and needs 20 MB for queries, but the footprint counts 780 MB for it, the correction is 180 + 20 - 780 = -580 MB.
// Building is left out, because it ends before the proof begins.
//
// For a kind that the package does model, the correction is never negative. It only adds what the model omits, such as
// the values that an ordinary key keeps beside their LDE.
func (m KeyMemory) FootprintCorrection(kind KeyKind) int64 {
	bytes := m.Bytes() + m.Querying - m.FootprintShare
	if kind.Traits().ModelledByFootprint {
		return max(0, bytes)
	}
	return bytes
}

// Split is the model of memory and time with which the scheduler shares a proof among devices. SplitOf computes it.
// Split{Blocks: 1} forbids a split. The zero value does not, because a cluster replaces it with a default model.
type Split struct {
	// Blocks is the number of independent parts of the LDE. A block has one or more shards, which are the units of
	// work. A participant extends a whole block if it has any shard of that block.
	Blocks int
	// A participant with n blocks needs SeatBytes + n·BlockBytes, and ThreadBytes for each thread after the first.
	// SeatBytes is the base memory, which every participant needs regardless of its shards.
	SeatBytes, BlockBytes, ThreadBytes int64
	// These divide the time of the whole proof into three fractions, by how a split shortens them:
	//   - Repeated is not shortened: every participant does this work, or waits while the coordinator does.
	//   - Extension, the computing of the LDE, is divided by blocks.
	//   - The rest, 1 - Repeated - Extension, is divided by shards.
	Repeated, Extension float64
	// WireBytes is the size of the quotient polynomials' values, which cross the network. The coordinator collects them,
	// and the participants then pass them on to each other.
	WireBytes int64
}

// MaxWireBytes limits the size of the quotient of a proof that a cluster splits. Each worker buffers all of it.
const MaxWireBytes = 256 << 30
