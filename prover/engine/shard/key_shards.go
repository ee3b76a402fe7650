package shard

import (
	"slices"

	"rpp-node/prover/engine/shard/divided"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
)

// The preprocessed columns are the same in every proof, so an ordinary proving key saves work by storing their whole
// LDE and Merkle tree. That takes much memory. In a split proof it is also wasteful, because a participant needs only
// the rows of its own shards. A divided key therefore stores only the columns' values, and has a cache in which each
// process keeps the blocks (ranges of LDE rows) that it used last time.
//
// This file lends those blocks to a proof. A participant holds each block in a buffer that is called a slot:
//
//  1. When it needs a block, it moves the block from the cache to the slot (takeCachedBlock).
//  2. If the block is not cached, it frees as many cached rows (evictCachedRows), and computes the block.
//  3. When it is released, it moves its blocks to the cache, if the proof has confirmed them (cacheKeyBlocks).
//
// For example, a process that held block 1 in its last proof, and now gets block 3, frees block 1 and ends with block 3
// in its cache. If it gets block 3 again, it need not compute it.
//
// The coordinator builds the crown, the top levels of the key's tree, from nodes that the shards supply (keyCrownNodes).

// keyCache returns nil unless the job's key is divided (see package divided).
func (j *Job) keyCache() *divided.Cache {
	if j.Prep == nil {
		return nil
	}
	return j.Prep.Cache
}

// keyHoldsRows reports whether a commitment's rows are read from the key, and not from the participant's slots. That is
// so for the preprocessed columns, unless the key is divided.
func (j *Job) keyHoldsRows(k system.RoundKind) bool {
	return k == system.Preprocessed && j.keyCache() == nil
}

// keyTree names the tree over the preprocessed columns.
var keyTree = TreeID{Round: system.Preprocessed}

// acceptsTreeSteps reports whether a participant may be asked to commit to its shards of a tree, or to open them.
func (j *Job) acceptsTreeSteps(id TreeID) bool {
	if id != keyTree || j.Prep == nil {
		return j.Cut(id) // The tree is divided into shards.
	}
	// The members of a group may have different kinds of key. A coordinator with a divided key needs these steps even
	// from a participant with an ordinary key. A compact key, which stores only a part of the LDE and the tree, is for
	// proving alone.
	isCompact := j.Prep.Open != nil
	return !isCompact && j.ShardedRound(j.Round(id.Round))
}

// keyBlock names a block of a preprocessed matrix for the cache.
func (j *Job) keyBlock(mat, blockIndex int) divided.Block {
	height := j.blockHeight(&j.Round(system.Preprocessed).Mats[mat])
	return divided.Block{Mat: mat, First: blockIndex * height, Height: height}
}

// takeCachedBlock fills an empty slot with a block that an earlier proof has cached, if there is one.
func (p *participant[T]) takeCachedBlock(key slotKey, blockIndex int) {
	if _, full := p.blocks[key]; full {
		return
	}
	rows, ok := p.job.keyCache().Take(p.job.keyBlock(key.mat, blockIndex))
	if ok {
		p.setSlot(key, block{rows, blockIndex})
	}
}

// evictCachedRows frees cached rows for each given block that needs a new buffer, so that the key does not grow.
func (p *participant[T]) evictCachedRows(mat int, blockIndices []int) {
	for _, blockIndex := range blockIndices {
		if _, full := p.blocks[slotKey{system.Preprocessed, mat, p.slotOf(blockIndex)}]; !full {
			p.job.keyCache().EvictFor(p.job.keyBlock(mat, blockIndex))
		}
	}
}

// cacheKeyBlocks updates a divided key's cache when the participant is released. A corrupt cache would make later proofs
// fail too, so the update depends on how far this proof has come:
//
//	before Evaluate         the cache is cleared, if the proof has used its Merkle nodes
//	then, before Query      the participant's blocks are unconfirmed, and are not stored
//	Query has run           the blocks are stored, unless some are incomplete
func (p *participant[T]) cacheKeyBlocks() {
	p.clearSuspectKeyCache()
	p.storeConfirmedKeyBlocks()
}

// clearSuspectKeyCache empties the cache if the proof used its nodes and then ended before the Evaluate step. The
// reason may be that those nodes did not match the circuit's commitment.
func (p *participant[T]) clearSuspectKeyCache() {
	reachedEvaluate := p.runCounts[Evaluate] > 0
	if p.usedCachedKeyNodes && !reachedEvaluate { // Only a divided key has cached nodes, so the cache is not nil.
		p.job.keyCache().Clear()
	}
}

// storeConfirmedKeyBlocks moves the participant's blocks of a divided key to the cache, if the proof has reached its
// queries. By then, the coordinator has compared the openings with the constraints.
func (p *participant[T]) storeConfirmedKeyBlocks() {
	j := p.job
	reachedQueries := p.runCounts[Query] > 0
	if j.keyCache() == nil || !reachedQueries {
		return
	}
	if p.hasUnfilledSlots { // A refused allocation interrupted the extension, so some blocks are incomplete.
		return
	}
	p.takeBlocks(system.Preprocessed, func(key slotKey, held block) {
		if key.slot == allRows { // This is a whole matrix, not a block, so it is freed instead of cached.
			held.Put()
			return
		}
		j.keyCache().Put(j.keyBlock(key.mat, held.index), held.Matrix)
	})
}

// keyCrownNodes returns a shard's nodes in the widest level of the crown of the key's tree. With 4096 nodes in that
// level and 4 shards, shard 1 has nodes 1024 to 2047. It reads them from an ordinary key's tree or a divided key's
// cache, or else hashes the shard's rows once.
//
// It never adds nodes to the cache, which accepts only nodes that have been checked against the circuit's commitment
// (divided.Cache.PutDigests). This participant's nodes stay unchecked if the coordinator uses another's result.
func (p *participant[T]) keyCrownNodes(shard int) []merkle.Digest {
	j := p.job
	crownWidth := 1 << j.logCrown
	nodesPerShard := 1 << (j.logCrown - j.Plan.LogShards)
	firstNode := shard * nodesPerShard
	if j.keyHoldsRows(keyTree.Round) {
		return divided.CrownNodes(j.Suite, j.Prep.Tree, crownWidth, firstNode, nodesPerShard)
	}
	if cached := j.keyCache().Digests(crownWidth, firstNode, nodesPerShard); cached != nil {
		p.usedCachedKeyNodes = true
		return cached
	}
	if p.keyCrownNodesByShard[shard] == nil {
		t := j.buildTree(p.dev, keyTree, nil, p.subtreeRows(keyTree, shard), shard, nodesPerShard)
		defer t.Release()
		p.keyCrownNodesByShard[shard] = slices.Clone(t.Top())
		p.work.LeavesHashed += int64(t.Width())
	}
	return slices.Clone(p.keyCrownNodesByShard[shard])
}
