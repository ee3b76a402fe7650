//width:any

package driver

import (
	"rpp-node/prover/stark/footprint"
)

// MaxLogShards bounds the shards of a split proof. With more, its steps would not fit the journal in which a participant records them.
const MaxLogShards = 5

// ParticipantMemory is the memory of one participant of a split proof.
type ParticipantMemory = footprint.ParticipantMemory

// KeyMemory is the predicted memory of a key's preprocessed columns, in bytes.
type KeyMemory struct {
	Heap, Tree int64 // what the key holds in the Go heap, and outside it
	Building   int64 // further memory while the key is built
	Querying   int64 // further memory in each proof
	Omitted    int64 // the part of the LDE that a compact key does not store
	Dropped    int64 // the values that CompactKey.WithValues restores
	// InFootprint is the part of a proof's footprint (its predicted memory) that stands for the key.
	// Parallel proofs need it only once.
	InFootprint int64
}

// Bytes is the memory that a process needs for holding the key. It includes headroom for the garbage collector.
func (m KeyMemory) Bytes() int64 { return m.Heap + m.Heap/16 + m.Tree }

// BeyondFootprint returns the correction to add to the prediction of package footprint, for a key of this kind. That
// package omits the values that an ordinary key keeps beside their LDE. It also takes a kind that it does not model
// (see KeyTraits.InFootprint) for an ordinary key, so the correction is negative if such a key stores less.
func (m KeyMemory) BeyondFootprint(kind KeyKind) int64 {
	bytes := m.Bytes() + m.Querying - m.InFootprint
	if kind.Traits().InFootprint {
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
	// These are fractions of the time of the whole proof. Every participant does the repeated work, or waits while the
	// coordinator does. The extension is divided by blocks, and all other work by shards.
	Repeated, Extension float64
	// WireBytes is the size of the quotient. The coordinator collects it, and the participants then pass it on to each other.
	WireBytes int64
}

// MaxWireBytes limits the size of the quotient of a proof that a cluster splits. Each worker buffers all of it.
const MaxWireBytes = 256 << 30
