package shard

import (
	"slices"

	"rpp-node/prover/merkle"
	"rpp-node/prover/shard/divided"
	"rpp-node/prover/system"
)

// The preprocessed columns are the same in every proof, so a proving key saves work by storing their LDE and Merkle
// tree. That takes much memory, so there are three kinds of key:
//
//   - An ordinary key stores the whole LDE and tree.
//   - A compact key stores only a part of them. Its participant must prove alone.
//   - A divided key stores only the columns' values, and has a cache. Each participant extends just the blocks (ranges
//     of rows) that its shards need, and leaves them in the cache for the next proof.
//
// This file moves blocks between that cache and the participant's slots, which are its buffers for one block each. It
// also supplies the key's nodes for the crown, the top of the tree, which the coordinator builds.

// keyCache returns nil unless the job's key is divided (see package divided).
func (j *Job) keyCache() *divided.Cache {
	if j.Prep == nil {
		return nil
	}
	return divided.CacheOf(j.Prep)
}

// keyHoldsRows reports whether the key itself has the rows of a commitment.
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
	// A coordinator with a divided key needs these steps even from a participant with an ordinary key.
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

// cacheKeyBlocks updates a divided key's cache when the participant is released. It discards the cache if this proof
// casts doubt on it, and stores the participant's blocks if this proof has confirmed them.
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

// keyCrownNodes returns a shard's nodes in the widest level of the crown of the key's tree. It reads them from
// an ordinary key's tree or a divided key's cache, or else hashes the shard's rows once.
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
