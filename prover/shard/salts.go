package shard

import (
	"slices"

	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/mask"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
)

// This file builds Merkle trees, with salts in a hiding proof. A salt is a few random elements that are hashed with a
// row. Salts are derived from the job's mask generator when they are needed, so every participant gets the same salts
// without storing them. Only the salts of the preprocessed columns are stored, in the system. Each shard builds a
// subtree, and the coordinator builds the levels above the subtrees, which are called the crown.

// saltRows is a matrix of salts, or a mask.Reader that derives them.
type saltRows interface {
	tree.SaltReader
	Row(int) []field.Elem
}

// saltReader returns a reader for the salts of rows [first, first+height) of one matrix of a tree.
func (j *Job) saltReader(id TreeID, mat, first, height int) saltRows {
	r := &mask.Reader{Generator: j.Masks, Stream: maskStream(mask.Salts, id.Round, mat), Width: j.Trees(id).Salt, Height: height, First: first}
	switch {
	// A tree of a FRI folding round belongs to no commitment round, so its stream is named by the folding round.
	case id.Folding:
		r.Stream.Commitment, r.Stream.Index = mask.Folding, id.Index
	case id.Round == system.Preprocessed:
		return matrix.Matrix{Width: r.Width, Values: j.Sys.PrepSalts[j.Round(id.Round).Mats[mat].Table][first*r.Width:]}
	}
	return r
}

// Crown builds the top of a tree, up to its cap. base holds the digests of the shards, if the tree is sharded. rows has
// an entry for every matrix of the tree, which is empty if the matrix is sharded.
func (j *Job) Crown(dev device.Device, id TreeID, base []merkle.Digest, rows []matrix.Matrix) *tree.Tree {
	return j.buildTree(dev, id, base, rows, 0, 1<<merkle.LogCap(j.Trees(id).CapHeight, j.LogLeaves(id)))
}

// buildTree builds a part of a tree over a shard's rows of each matrix, up to the level of stopWidth nodes. Empty
// matrices are left out.
func (j *Job) buildTree(dev device.Device, id TreeID, base []merkle.Digest, rows []matrix.Matrix, shard, stopWidth int) *tree.Tree {
	mats, indices := nonEmptyMatrices(rows)
	if salter := j.salter(id, rows, indices, shard); salter != nil {
		return tree.BuildSalted(j.Trees(id).Suite, dev.For, base, mats, salter, stopWidth)
	}
	return dev.Tree(j.Trees(id).Suite, base, mats, stopWidth)
}

// buildSubtreeWithChecksum builds a shard's subtree, and returns it with its checksum.
func (j *Job) buildSubtreeWithChecksum(dev device.Device, id TreeID, rows []matrix.Matrix, shard int) (*tree.Tree, [32]byte) {
	mats, indices := nonEmptyMatrices(rows)
	sum := newRowChecksum(mats)
	t := tree.BuildObserved(j.Trees(id).Suite, dev.For, mats, j.salter(id, rows, indices, shard), j.crownNodeCount(rows), sum.add)
	return t, sum.finish(t.Top()[0])
}

// nonEmptyMatrices returns the matrices that are not empty, and their indices in rows.
func nonEmptyMatrices(rows []matrix.Matrix) (mats []matrix.Matrix, indices []int) {
	for i, m := range rows {
		if m.Width > 0 {
			mats, indices = append(mats, m), append(indices, i)
		}
	}
	return mats, indices
}

// salter returns the source of the salts for a shard's rows of the matrices at the given indices. It returns nil if the
// tree has no salts.
func (j *Job) salter(id TreeID, rows []matrix.Matrix, indices []int, shard int) tree.Salter {
	if j.Trees(id).Salt == 0 {
		return nil
	}
	return func(i int) tree.SaltReader {
		height := rows[indices[i]].Height()
		return j.saltReader(id, indices[i], shard*height, height)
	}
}

// Salts returns the salts that a proof reveals with the given leaves of a tree, by leaf and matrix.
// The result is nil if the tree has no salts.
func (j *Job) Salts(id TreeID, leaves []int) [][][]field.Elem {
	if j.Trees(id).Salt == 0 {
		return nil
	}
	logLeaves := j.LogLeaves(id)
	logHeights := []int{logLeaves}
	if !id.Folding {
		logHeights = j.Sys.Shape(j.Round(id.Round)).LogHeights
	}
	// To read a row, a reader derives the row's block of the stream from the block's start up to that row, and keeps the
	// result. The leaves are visited in descending order, so that further rows of the same block are already derived.
	descending := make([]int, len(leaves))
	for q := range descending {
		descending[q] = q
	}
	slices.SortFunc(descending, func(a, b int) int { return leaves[b] - leaves[a] })
	salts := make([][][]field.Elem, len(leaves))
	for mat, log := range logHeights {
		reader := j.saltReader(id, mat, 0, 1<<log)
		for _, q := range descending {
			row := leaves[q] >> (logLeaves - log) // A row of a shorter matrix covers several leaves.
			salts[q] = append(salts[q], slices.Clone(reader.Row(row)))
		}
	}
	return salts
}
