package shard

import (
	"slices"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
)

// In a split proof, the rows under a Merkle tree are spread over several participants, and are too large to send to one
// of them. Each range of consecutive rows, a shard, is therefore hashed where it lies, into a subtree. Only the top
// nodes of the subtrees go to the coordinator, which builds the rest of the tree, called the crown. For example:
//
//	width  1                  root                    the crown, built by the coordinator
//	width  2           0                1
//	width  4       0       1   |    2       3         the nodes that the shards send (crownNodes)
//	width  8     0   1   2   3 |  4   5   6   7
//	width 16     leaves 0 to 7 |  leaves 8 to 15
//	                shard 0    |     shard 1
//
// This file is the participant's side. It builds the subtrees when a tree is committed (buildSubtrees), and later opens
// the rows and nodes that FRI's queries need (query). A tree commits either to the matrices of one round, such as the
// traces, or, if TreeID.Folding is set, to a FRI codeword. The parameter seen has the challenges so far, from which a
// missing codeword is computed.

// subtreeRows returns the shard's rows of a commitment, by matrix, and computes them if they are missing. The entry of
// a matrix that is not sharded is empty.
func (p *participant[T]) subtreeRows(id TreeID, shard int) []matrix.Matrix {
	p.extendShards(id.Round, shard)
	mats := p.job.Round(id.Round).Mats
	rows := make([]matrix.Matrix, len(mats))
	for i := range mats {
		if p.job.Sharded(&mats[i]) {
			rows[i] = p.shardRows(id.Round, i, shard)
		}
	}
	return rows
}

// codewordMatrices are the rows of a shard's codeword, as the tree of a folding round hashes them.
func (p *participant[T]) codewordMatrices(id TreeID, codeword []T) []matrix.Matrix {
	return []matrix.Matrix{codewordRows(p.dev.For, p.x, codeword, p.job.Arities[id.Index])}
}

// subtree returns the shard's part of a tree, up to the crown, and builds it if it is missing.
func (p *participant[T]) subtree(seen *SeenOf[T], id TreeID, shard int) *tree.Tree {
	p.buildSubtrees(seen, id, []int{shard})
	return p.trees[treeKey{id, shard}]
}

// buildSubtrees makes the missing subtrees of some shards side by side, because the upper levels of one subtree are too
// narrow for many threads. The participant must be able to hold the rows of all these shards at once (see assignSlots).
func (p *participant[T]) buildSubtrees(seen *SeenOf[T], id TreeID, shards []int) {
	j := p.job
	distinct := slices.Compact(slices.Sorted(slices.Values(shards)))
	isBuilt := func(shard int) bool { return p.trees[treeKey{id, shard}] != nil }
	shards = slices.DeleteFunc(distinct, isBuilt)
	// Only the hashing runs in parallel. Loading the inputs and storing the results change the participant.
	rows, codewords := make([][]matrix.Matrix, len(shards)), make([][]T, len(shards))
	for i, shard := range shards {
		if id.Folding {
			codewords[i] = p.codeword(seen, id.Index, shard)
		} else {
			rows[i] = p.subtreeRows(id, shard)
		}
	}
	made, checksums := make([]*tree.Tree, len(shards)), make([][32]byte, len(shards))
	device.Each(p.dev, len(shards), func(i int) {
		if id.Folding {
			rows[i] = p.codewordMatrices(id, codewords[i])
		}
		if p.needsChecksum(id) {
			made[i], checksums[i] = j.buildSubtreeWithChecksum(p.dev, id, rows[i], shards[i])
		} else {
			made[i] = j.buildTree(p.dev, id, nil, rows[i], shards[i], j.crownNodeCount(rows[i]))
		}
	})
	for i, t := range made {
		p.trees[treeKey{id, shards[i]}] = t
		p.checksums[treeKey{id, shards[i]}] = checksums[i]
		p.work.LeavesHashed += int64(t.Width())
	}
}

// crownNodes returns the top level of the shard's subtree, which is its part of the crown's widest level.
func (p *participant[T]) crownNodes(s *StepOf[T], shard int) []merkle.Digest {
	if s.Tree == keyTree {
		return p.keyCrownNodes(shard)
	}
	return slices.Clone(p.subtree(&s.Seen, s.Tree, shard).Top()) // The result may outlive the tree.
}

// query returns the shard's share of the Merkle openings that a step asks for: the digests of the nodes in s.Nodes, and
// the rows at the leaves in s.Rows. Both lists refer to the whole tree, so query skips what lies in other shards.
func (p *participant[T]) query(s *StepOf[T], shard int) (out ResultOf[T]) {
	nodes := p.job.subtreeNodes(s.Nodes, shard)
	// Load the rows even if the subtree exists: it hashes them again for the levels that it does not store.
	var mats []matrix.Matrix
	if pruned, ok := p.prunedByShard[shard]; ok {
		// Only the rows that the queries need were computed (a pruned NTT). Put them in the row buffer for this call.
		mats = pruned.slotRows
		restoreBuffer := p.overlayPrunedRows(pruned)
		defer restoreBuffer()
	} else if !s.Tree.Folding {
		mats = p.subtreeRows(s.Tree, shard)
	}
	// Answer for the queried nodes.
	var leaves int // of the subtree
	if t := p.trees[treeKey{s.Tree, shard}]; t != nil {
		leaves = t.Width()
		out.Digests = t.DigestsOn(p.dev.For, nodes)
	} else {
		// The participant does not hold this subtree, so it hashes the requested nodes from the rows.
		rows := mats
		if s.Tree.Folding {
			rows = p.codewordMatrices(s.Tree, p.codeword(&s.Seen, s.Tree.Index, shard))
		}
		leaves = leafCount(rows)
		out.Digests = p.digestsFromRows(s.Tree, rows, shard, nodes)
		p.recordChecksum(s.Tree, rows, shard)
	}
	// Answer for the queried leaves.
	for _, leafInTree := range s.Rows {
		if leafInTree/leaves != shard {
			continue
		}
		leaf := leafInTree % leaves
		opened := leafRows(mats, leaf, leaves)
		if s.Tree.Folding {
			opened = append(opened, p.foldingLeaf(&s.Seen, s.Tree.Index, shard, leaf))
		}
		out.Opened = append(out.Opened, opened)
	}
	return out
}

// subtreeNodes returns those nodes of a whole tree that lie in a shard, translated to the shard's subtree. In the
// example at the top of this file, node 5 of width 8 lies in shard 1, where it is node 1 of width 4.
func (j *Job) subtreeNodes(nodes []tree.Node, shard int) (inShard []tree.Node) {
	for _, n := range nodes {
		if width := n.Width >> j.Plan.LogShards; j.Owner(n) == shard {
			inShard = append(inShard, tree.Node{Width: width, Index: n.Index % width})
		}
	}
	return inShard
}

// leafRows copies each matrix's row at a leaf of a subtree with the given number of leaves. Several leaves share a row
// of a shorter matrix: with 8 leaves, leaf 5 opens row 5 of a matrix of 8 rows, and row 2 of a matrix of 4 rows.
func leafRows(mats []matrix.Matrix, leaf, leaves int) [][]field.Elem {
	rows := make([][]field.Elem, len(mats))
	for i, m := range mats {
		if m.Width > 0 {
			leavesPerRow := leaves / m.Height() // 1 for the tallest matrices
			rows[i] = slices.Clone(m.Row(leaf / leavesPerRow))
		}
	}
	return rows
}

// foldingLeaf copies a leaf of the shard's subtree of a folding round. It holds the values that the round folds into one.
func (p *participant[T]) foldingLeaf(seen *SeenOf[T], foldRound, shard, leaf int) []field.Elem {
	logArity, codeword := p.job.Arities[foldRound], p.codeword(seen, foldRound, shard)
	return slices.Clone(CodewordRowsOf(p.x, codeword[leaf<<logArity:(leaf+1)<<logArity], logArity).Values)
}
