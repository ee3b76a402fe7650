package artifact

import "time"

const (
	// ChunkBytes is the size of every chunk of an artifact but its last.
	ChunkBytes = 1 << 20

	// pieceBytes is what the store gets of a chunk in one value. Pebble meets a damaged
	// block by flipping each of its first 327,680 bits and summing the block again, to say
	// which one it was: 20 seconds for a block of 1 MiB, an eighth of one for this.
	pieceBytes = 16 << 10

	// fileBytes is the size from which an artifact's chunks are a file beside the store's
	// tables, which would write them several times.
	fileBytes = 64 << 10

	// What an artifact of each kind holds at most.
	MaxWitnessBytes = 72 << 20 // the blobs of registered circuits have this kind too
	MaxProofBytes   = 24 << 20 // a proof file, and space for its format to grow
	MaxKeyBytes     = 1 << 30
	MaxOtherBytes   = 64 << 20

	// MaxPlanItems bounds a collection plan, which is one value, too; what is beyond
	// comes in the next one.
	MaxPlanItems = 1024

	// The space of deleted small artifacts is reclaimed once it exceeds both uncompactedBytesMin and one part in
	// uncompactedParts of what the store holds. The cost of rewriting the rest thus follows the deletions.
	uncompactedBytesMin = 8 << 20
	uncompactedParts    = 4

	// DefaultPin protects what was just put, until something refers to it.
	DefaultPin = time.Hour
	// DefaultGrace protects what lost its last reference, and keeps evidence.
	DefaultGrace = time.Hour
)
