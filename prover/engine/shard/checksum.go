package shard

import (
	"encoding/binary"
	"hash/crc32"
	"sync/atomic"

	"github.com/zeebo/blake3"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
)

// In a split proof, one participant may build the Merkle subtree of a shard, and another may later answer the queries for
// it, from its own copy of the rows. In a hiding (zero-knowledge) proof, the coordinator must confirm that the two had the
// same rows and salts (docs/operate/security.md). Building the subtree twice would show that, but is expensive.
//
// Instead, each computes a cheap checksum: the builder in buildSubtreeWithChecksum, and the other in recordChecksum.
// The coordinator compares the two (confirmTrees in package split). A checksum covers:
//
//   - every cell of the shard's rows, to find a wrong trace, a lost mask or a single wrong cell;
//   - one digest, to find wrong salts or a wrong hash function. Like a Merkle cap, a subtree's top level may have several
//     nodes. The digest is the first of them, so the second participant hashes only the rows under that node.
//
// A checksum detects faults, but not an attack. It depends on secrets, and must not appear in an error.

// Checksum returns the checksum that was recorded when the CPU built the subtree or answered a query for it, or zero if
// none was recorded (see needsChecksum). Package split calls it.
func (p *participant[T]) Checksum(id TreeID, shard int) [32]byte {
	return p.checksums[treeKey{id, shard}]
}

// needsChecksum reports whether the participant computes checksums for a tree. Only a hiding proof needs them, and not
// for the tree of the proving key. In the modes alone and frugal, one participant does all shards, so it answers the
// queries for its own subtrees.
func (p *participant[T]) needsChecksum(id TreeID) bool {
	doesAllShards := p.mode == Alone || p.mode == Frugal
	return p.job.Sys.Hides() && !doesAllShards && id != keyTree
}

// rowsPerCRC is the number of rows in a piece, which one CRC covers. A cryptographic hash of the cells would cost as
// much as the subtree.
const rowsPerCRC = 16

// rowChecksum is a sum over the pieces of a shard's rows, so their order does not matter. The builder of a subtree can
// therefore add each piece right after it has hashed it, while the piece is in the cache.
type rowChecksum struct {
	rows  []matrix.Matrix
	table *crc32.Table
	total atomic.Uint64
}

func newRowChecksum(rows []matrix.Matrix) *rowChecksum {
	return &rowChecksum{rows: rows, table: crc32.MakeTable(crc32.Castagnoli)}
}

// add adds the pieces of a matrix that begin in the rows [from, to), so that adjacent ranges count each piece once. For
// example, [10, 40) adds the pieces that begin at rows 16 and 32, which end with row 47. It is safe for concurrent use.
func (s *rowChecksum) add(mat, from, to int) {
	m := s.rows[mat]
	var sum uint64
	start := (from + rowsPerCRC - 1) &^ (rowsPerCRC - 1) // from, rounded up to a multiple of rowsPerCRC
	for first := start; first < to; first += rowsPerCRC {
		piece := m.Rows(first, min(first+rowsPerCRC, m.Height()))
		crc := crc32.Checksum(field.Bytes(piece.Values), s.table)
		position := uint64(mat)<<32 | uint64(first) // is mixed in so that swapping two pieces changes the sum
		sum += mix64(mix64(position) + uint64(crc))
	}
	s.total.Add(sum)
}

// addAll adds all pieces.
func (s *rowChecksum) addAll(each tree.For) {
	const taskRows = 16 * rowsPerCRC
	for mat, m := range s.rows {
		parallel.Blocks(each, m.Height(), taskRows, func(from, to int) { s.add(mat, from, to) })
	}
}

// finish returns the checksum: a hash of the sum and of the first of the subtree's top nodes.
func (s *rowChecksum) finish(first merkle.Digest) [32]byte {
	b := binary.LittleEndian.AppendUint64(nil, s.total.Load())
	for _, word := range first {
		b = binary.LittleEndian.AppendUint32(b, word)
	}
	return blake3.Sum256(b)
}

// mix64 is the output function of SplitMix64. It is a bijection, and keeps equal errors in several pieces from cancelling.
func mix64(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
