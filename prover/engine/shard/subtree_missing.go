package shard

import (
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
)

// In a proof that several participants share, each shard (a range of rows) has its own subtree of a Merkle tree. The
// participant that must answer a query for a shard may have the rows but not the subtree: another participant built it,
// or the proving key stores no tree (see package divided). participant.query then uses this file.
//
// Rebuilding the whole subtree is unnecessary, because the coordinator keeps the top levels of the tree, called the
// crown. A branch is the part of the subtree below one node of the crown's widest level (a crown node), and only the
// branches with a queried node are hashed. For example, a shard with 32 leaves and 4 crown nodes has these branches:
//
//	crown node   0     1      2       3
//	leaves       0-7   8-15   16-23   24-31
//
// The path of leaf 13 needs only branch 1, a quarter of the subtree. With 1,024 crown nodes, a path costs 1/1,024 of it.

// digestsFromRows returns the digests of some nodes of a shard's subtree, and builds each branch that they lie in once.
// A tree.Node is the node with number Index in the level that has Width nodes. In the example above, node 13 of the
// level of 32 is node 13%8 = 5 of the level of 8 in branch 13/8 = 1.
func (p *participant[T]) digestsFromRows(id TreeID, rows []matrix.Matrix, shard int, nodes []tree.Node) []merkle.Digest {
	branchCount := p.job.crownNodeCount(rows)
	nodesByBranch := map[int][]int{} // the indices into nodes, by branch
	for k, n := range nodes {
		branch := n.Index / (n.Width / branchCount)
		nodesByBranch[branch] = append(nodesByBranch[branch], k)
	}
	digests := make([]merkle.Digest, len(nodes))
	for branch, indices := range nodesByBranch {
		// Stop at two nodes, because the branch's root is in the crown.
		t := p.buildBranch(id, rows, shard, branch, 2 /* stopWidth */)
		for _, k := range indices {
			widthInBranch := nodes[k].Width / branchCount
			digests[k] = t.At(widthInBranch, nodes[k].Index%widthInBranch)
		}
		t.Release()
	}
	return digests
}

// recordChecksum lets the coordinator of a hiding proof check that this participant has the same rows as the builder of
// the subtree (checksum.go). The checksum that both compute covers all cells, but only the first crown node, so only the
// first branch is hashed.
func (p *participant[T]) recordChecksum(id TreeID, rows []matrix.Matrix, shard int) {
	if !p.needsChecksum(id) {
		return
	}
	first := p.buildBranch(id, rows, shard, 0 /* branch */, 1 /* stopWidth */)
	defer first.Release()
	mats, _ := nonEmptyMatrices(rows)
	sum := newRowChecksum(mats)
	sum.addAll(p.dev.For)
	p.checksums[treeKey{id, shard}] = sum.finish(first.Top()[0])
}

// leafCount is the number of leaves of a tree over some matrices.
func leafCount(rows []matrix.Matrix) (leaves int) {
	for _, m := range rows {
		leaves = max(leaves, m.Height())
	}
	return leaves
}

// crownNodeCount is the number of a shard's crown nodes, and so of its branches.
func (j *Job) crownNodeCount(rows []matrix.Matrix) int {
	return min(1<<(j.logCrown-j.Plan.LogShards), leafCount(rows))
}

// buildBranch hashes one branch of a shard, from its leaves up to the level of stopWidth nodes. rows has all rows of the
// shard, and branch counts from 0 within the shard.
func (p *participant[T]) buildBranch(id TreeID, rows []matrix.Matrix, shard, branch, stopWidth int) *tree.Tree {
	branchCount := p.job.crownNodeCount(rows)
	part := make([]matrix.Matrix, len(rows))
	for i, m := range rows {
		height := m.Height() / branchCount
		part[i] = m.Rows(branch*height, (branch+1)*height)
	}
	// Each branch is numbered as if it were a shard, so that a hiding proof gets the salts of the right rows.
	t := p.job.buildTree(p.dev, id, nil, part, shard*branchCount+branch, stopWidth)
	p.work.LeavesHashed += int64(t.Width())
	return t
}
