package shard

import (
	"slices"

	"rpp-node/prover/merkle"
	"rpp-node/prover/shard/divided"
	"rpp-node/prover/system"
)

// This file handles the preprocessed columns, which belong to the proving key. An ordinary key stores their whole LDE
// and Merkle tree. A divided key stores only their values: each participant extends the blocks (ranges of rows) of its
// shards, and leaves them in the key's cache for the next proof. A slot is a participant's buffer for one block (see
// buffers). The crown is the top of a tree, which the coordinator builds from the shards' nodes.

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

// acceptsTreeSteps reports whether a participant answers the steps of a tree. That is normally so if the tree is sharded
// (Cut). A participant with an ordinary key also answers for the key's tree, because the coordinator's key may be
// divided. A compact key (Prep.Open is set) stores too few rows and nodes for that.
func (j *Job) acceptsTreeSteps(id TreeID) bool {
	if id != keyTree || j.Prep == nil {
		return j.Cut(id)
	}
	return j.Prep.Open == nil && j.ShardedRound(j.Round(id.Round))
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

// cacheKeyBlocks leaves the participant's rows of the key for the next proof. It does so only if this proof has reached
// its queries, because the coordinator has then compared the openings with the constraints. The participant's own
// digests are not cached: they are unchecked if the coordinator has used another participant's result.
func (p *participant[T]) cacheKeyBlocks() {
	j := p.job
	// A proof that never reached Evaluate may have failed when the key's digests were compared with the circuit's
	// commitment, so a cached digest may be wrong.
	if p.usedCachedKeyNodes && p.runCounts[Evaluate] == 0 {
		j.keyCache().Clear()
	}
	if j.keyCache() == nil || p.runCounts[Query] == 0 || p.hasUnfilledSlots {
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
func (p *participant[T]) keyCrownNodes(shard int) []merkle.Digest {
	j := p.job
	width := 1 << (j.logCrown - j.Plan.LogShards)
	if j.keyHoldsRows(keyTree.Round) {
		return divided.CrownNodes(j.Suite, j.Prep.Tree, 1<<j.logCrown, shard*width, width)
	}
	if top := j.keyCache().Digests(1<<j.logCrown, shard*width, width); top != nil {
		p.usedCachedKeyNodes = true
		return top
	}
	if p.keyCrownNodesByShard[shard] == nil {
		t := j.buildTree(p.dev, keyTree, nil, p.subtreeRows(keyTree, shard), shard, width)
		defer t.Release()
		p.keyCrownNodesByShard[shard] = slices.Clone(t.Top())
		p.work.LeavesHashed += int64(t.Width())
	}
	return slices.Clone(p.keyCrownNodesByShard[shard])
}
