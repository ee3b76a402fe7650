package split

import (
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/shard"
	"rpp-node/prover/shard/divided"
	"rpp-node/prover/system"
)

// In a first proof, the members hash a divided key together. Each member then caches the digests of all shards, so that any
// of them can coordinate a later proof without that step.

// logLeavesPerKeyNode is the log of the fewest leaves below each node of a cached key's crown that is sent to the helpers
// again. Only a helper that has missed the first proof gains from it, and a short proof would notice the bytes.
const logLeavesPerKeyNode = 8

// keyTree names the tree over the preprocessed columns.
var keyTree = shard.TreeID{Round: system.Preprocessed}

// keyStepDigest is the name of the step that hashes a divided key.
func keyStepDigest[T field.Element](j *shard.Job) Digest {
	return stepDigest(j, &shard.StepOf[T]{Kind: shard.Commit, Tree: keyTree}, Digest{})
}

// recordCachedKeyCrown records the crown of a divided key that an earlier proof has hashed. This coordinator skips that step,
// and its successor can then skip it too.
func (r runner[T]) recordCachedKeyCrown() {
	j := r.state.Job
	if !j.Cut(keyTree) {
		return
	}
	cache, width := divided.CacheOf(j.Prep), 1<<j.CrownLog()
	// The coordinator may have hashed the key alone, so the helpers of its first split get the crown of any key.
	first := cache.MarkCoordinated()
	if !first && j.LogLeaves(keyTree) < j.CrownLog()+logLeavesPerKeyNode {
		return
	}
	if nodes := cache.Digests(width, 0, width); nodes != nil {
		r.state.crowns.add(crown{step: keyStepDigest[T](j), nodes: nodes, checksums: make([]Digest, j.Shards())})
	}
}

// cacheKeyCrown caches the crown of a helper's divided key, if that crown is among the received crowns. Any member may have
// sent false digests, so the helper compares them with the circuit's commitment itself.
func (p *participant[T]) cacheKeyCrown(j *shard.Job, received crowns) {
	if len(received) == 0 || !j.Cut(keyTree) {
		return
	}
	cache, width := divided.CacheOf(j.Prep), 1<<j.CrownLog()
	k := received.find(keyStepDigest[T](j))
	wellFormed := k != nil && len(k.nodes) == width && validDigests(j, k.nodes)
	if !wellFormed || cache.Digests(width, 0, width) != nil {
		return
	}
	mats := j.Round(keyTree.Round).Mats
	small := make([]matrix.Matrix, len(mats))
	for i := range mats {
		if !j.Sharded(&mats[i]) {
			small[i] = p.Whole(keyTree.Round, i)
		}
	}
	top := j.Crown(p.dev, keyTree, k.nodes, small)
	defer top.Release()
	if slices.Equal(top.Top(), j.Sys.PrepCap) {
		cache.PutDigests(width, 0, k.nodes)
	}
}
