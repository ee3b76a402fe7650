package shard

import (
	"encoding/binary"
	"hash/crc32"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
)

// A checksum lets the coordinator of a hiding proof compare the inputs of two participants for one Merkle subtree, although
// only one of them has built it (docs/operate/security.md). It covers every cell, which finds a wrong trace, a lost mask
// and a single wrong cell. It also covers the subtree's first node in the crown, which finds wrong salts and a wrong
// hash function. It detects faults, but not an attack. It depends on secrets, and must not appear in an error.

// checksumPieceBytes is the length of the pieces that have a CRC each. Hashing the cells would cost as much as the subtree.
const checksumPieceBytes = 1 << 18

// Checksum returns the checksum of a subtree that the CPU has built or answered a query for. It is zero for any other
// subtree, and unless the proof is hiding and split. Package split calls it.
func (p *participant[T]) Checksum(id TreeID, shard int) [32]byte {
	return p.checksums[treeKey{id, shard}]
}

// needsChecksum reports whether another participant may answer the queries for a subtree of a hiding proof.
func (p *participant[T]) needsChecksum(id TreeID) bool {
	return p.job.Sys.Hides() && !p.alone && !p.frugal && id != keyTree
}

// checksum computes the checksum of a shard's rows, whose subtree has the given first node in the crown.
func (p *participant[T]) checksum(rows []matrix.Matrix, first merkle.Digest) [32]byte {
	var pieces [][]byte
	for _, m := range rows {
		pieces = slices.AppendSeq(pieces, slices.Chunk(field.Bytes(m.Values), checksumPieceBytes))
	}
	sums := make([]byte, crc32.Size*len(pieces))
	table := crc32.MakeTable(crc32.Castagnoli)
	p.dev.For(len(pieces), func(from, to int) {
		for i := from; i < to; i++ {
			binary.LittleEndian.PutUint32(sums[crc32.Size*i:], crc32.Checksum(pieces[i], table))
		}
	})
	for _, word := range first {
		sums = binary.LittleEndian.AppendUint32(sums, word)
	}
	return blake3.Sum256(sums)
}
