package shard

import (
	"slices"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
)

// This file builds the Merkle trees of a proof, and supplies their salts.
//
// A tree is built in pieces, so that several participants can share the hashing. The rows of each tall matrix are divided
// into ranges, the shards, and each shard gets its own subtree. The coordinator collects the top nodes of the subtrees,
// and builds the remaining levels, which are called the crown. Short matrices are not sharded, and enter the tree there.
//
// In a hiding (zero-knowledge) proof, each row is hashed with a few random elements, its salt, so that the digests
// cannot be used to test a guess of the row. Salts are derived on demand from the job's random generator (Job.Masks), by
// tree, matrix and row, so all participants get the same salts without storing them. For example, if a matrix has 8 rows
// in each shard, shard 2 derives the salts of rows 16 to 23. Only the salts of the preprocessed columns are stored, in
// System.PrepSalts.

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

// Crown builds the top of a tree, up to its Merkle cap. base has the top nodes of all subtrees, if the tree is sharded.
// rows has an entry for every matrix of the tree. The entry of a sharded matrix is empty, because base covers its rows.
func (j *Job) Crown(dev device.Device, id TreeID, base []merkle.Digest, rows []matrix.Matrix) *tree.Tree {
	return j.buildTree(dev, id, base, rows, 0 /* shard */, 1<<merkle.LogCap(j.Trees(id).CapHeight, j.LogLeaves(id)))
}

// buildTree builds a subtree or the crown, up to the level of stopWidth nodes. rows has one shard's rows of each matrix,
// of which the empty ones are left out. shard serves only to find the salts of those rows.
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
	// A reader derives salts in runs of rows, always from the start of a run up to the requested row, and keeps the
	// result. Visit the leaves in descending order, so that later requests in the same run find their salts derived.
	descending := make([]int, len(leaves))
	for q := range descending {
		descending[q] = q
	}
	slices.SortFunc(descending, func(a, b int) int { return leaves[b] - leaves[a] })
	salts := make([][][]field.Elem, len(leaves))
	for mat, log := range logHeights {
		reader := j.saltReader(id, mat, 0 /* first */, 1<<log)
		for _, q := range descending {
			row := leaves[q] >> (logLeaves - log) // A row of a shorter matrix covers several leaves.
			salts[q] = append(salts[q], slices.Clone(reader.Row(row)))
		}
	}
	return salts
}
