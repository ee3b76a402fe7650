package shard

import (
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
)

// A participant answers queries without a shard's Merkle subtree if another participant has built it, or if it belongs
// to a divided key (see package divided). The coordinator already has the top levels of the tree, called the crown. The
// participant therefore hashes only the rows below those crown nodes that are ancestors of a queried node. If a shard
// has 1,024 crown nodes, the path of one leaf costs 1/1,024 of its subtree.

// leafCount is the number of leaves of a tree over some matrices.
func leafCount(rows []matrix.Matrix) (leaves int) {
	for _, m := range rows {
		leaves = max(leaves, m.Height())
	}
	return leaves
}

// crownNodeCount is the number of nodes that the subtree over a shard's rows has in the crown.
func (j *Job) crownNodeCount(rows []matrix.Matrix) int {
	return min(1<<(j.logCrown-j.Plan.LogShards), leafCount(rows))
}

// buildBranch builds the part of a shard's subtree that lies below one of its nodes in the crown, up to the level of
// stopWidth nodes. ancestor is the index of that crown node among the shard's crown nodes.
func (p *participant[T]) buildBranch(id TreeID, rows []matrix.Matrix, shard, ancestor, stopWidth int) *tree.Tree {
	width := p.job.crownNodeCount(rows)
	part := make([]matrix.Matrix, len(rows))
	for i, m := range rows {
		height := m.Height() / width
		part[i] = m.Rows(ancestor*height, (ancestor+1)*height)
	}
	// Each branch is numbered as if it were a shard, so that a hiding proof gets the salts of the right rows.
	t := p.job.buildTree(p.dev, id, nil, part, shard*width+ancestor, stopWidth)
	p.work.LeavesHashed += int64(t.Width())
	return t
}

// digestsFromRows returns the digests of some nodes of a shard's subtree. It hashes the rows below their ancestors in the
// crown. A tree.Node is the node with number Index in the level that has Width nodes. For example, with 4 crown nodes,
// node 13 of a level of 32 lies below crown node 1, and is node 5 of the 8 that this branch has in that level.
func (p *participant[T]) digestsFromRows(id TreeID, rows []matrix.Matrix, shard int, nodes []tree.Node) []merkle.Digest {
	width := p.job.crownNodeCount(rows)
	below := map[int][]int{} // the indices into nodes, by ancestor
	for k, n := range nodes {
		ancestor := n.Index / (n.Width / width)
		below[ancestor] = append(below[ancestor], k)
	}
	digests := make([]merkle.Digest, len(nodes))
	for ancestor, indices := range below {
		// Stop at two nodes, because the branch's root is in the crown.
		t := p.buildBranch(id, rows, shard, ancestor, 2)
		for _, k := range indices {
			level := nodes[k].Width / width
			digests[k] = t.At(level, nodes[k].Index%level)
		}
		t.Release()
	}
	return digests
}

// recordChecksum computes the checksum of a subtree that the participant has not built, if the proof needs it.
// In a hiding proof, the coordinator compares it with the checksum of the subtree's builder (checksum.go). It covers
// all cells and the first crown node, so only the first branch is hashed.
func (p *participant[T]) recordChecksum(id TreeID, rows []matrix.Matrix, shard int) {
	if !p.needsChecksum(id) {
		return
	}
	first := p.buildBranch(id, rows, shard, 0, 1)
	defer first.Release()
	mats, _ := nonEmptyMatrices(rows)
	sum := newRowChecksum(mats)
	sum.addAll(p.dev.For)
	p.checksums[treeKey{id, shard}] = sum.finish(first.Top()[0])
}
