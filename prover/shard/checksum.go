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

// In a hiding (zero-knowledge) proof, one participant may build a shard's Merkle subtree, and another may answer the
// queries for it. The two must have the same rows and salts, but building the subtree twice is expensive. Instead, each
// computes a cheap checksum, and the coordinator compares them (docs/operate/security.md). A checksum covers:
//
//   - every cell of the shard's rows, to find a wrong trace, a lost mask or a single wrong cell;
//   - the first of the subtree's top nodes, to find wrong salts or a wrong hash function.
//
// A checksum detects faults, but not an attack. It depends on secrets, and must not appear in an error.

// Checksum returns the checksum that was recorded when the CPU built the subtree or answered a query for it, or zero if
// none was recorded (see needsChecksum). Package split calls it.
func (p *participant[T]) Checksum(id TreeID, shard int) [32]byte {
	return p.checksums[treeKey{id, shard}]
}

// needsChecksum reports whether another participant may answer the queries for a subtree of a hiding proof.
func (p *participant[T]) needsChecksum(id TreeID) bool {
	doesAllShards := p.alone || p.frugal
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

// add adds the pieces of a matrix that begin in the rows [from, to). It is safe for concurrent use.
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
