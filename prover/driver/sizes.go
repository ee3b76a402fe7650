//width:any

package driver

import (
	"rpp-node/prover/stark/footprint"
)

// MaxLogShards bounds the shards of a split proof. With more, its steps would not fit a journal.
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
	// InFootprint is the part of a footprint that stands for the key. Parallel proofs need it only once.
	InFootprint int64
}

// Bytes is the memory that a process needs for holding the key. The collector needs some room above the live heap.
func (m KeyMemory) Bytes() int64 { return m.Heap + m.Heap/16 + m.Tree }

// BeyondFootprint is the memory that package footprint omits of a key. That package knows only some kinds, and omits the
// values that an ordinary key keeps beside their extension. The result is negative for a key that stores less.
func (m KeyMemory) BeyondFootprint(kind KeyKind) int64 {
	bytes := m.Bytes() + m.Querying - m.InFootprint
	if kind.Traits().InFootprint {
		return max(0, bytes)
	}
	return bytes
}

// Split is what a planner must know about a proof to share it among devices. A proof that is not to be split has
// one block, because a cluster assumes a shape for a job that has none.
type Split struct {
	// Blocks is the number of independent parts of the extension. A participant extends each block of which it has a shard.
	Blocks int
	// A participant with n blocks needs SeatBytes + n·BlockBytes, and ThreadBytes for each thread after the first.
	SeatBytes, BlockBytes, ThreadBytes int64
	// These are fractions of the time of the whole proof. Every participant does the repeated work, or waits while the
	// coordinator does. The extension is divided by blocks, and all other work by shards.
	Repeated, Extension float64
	// WireBytes is the size of the quotient. The coordinator collects it, and the participants then pass it on to each other.
	WireBytes int64
}

// MaxWireBytes guards the size of the quotient of a proof that a cluster splits. Each worker buffers all of it.
const MaxWireBytes = 256 << 30
