package split

import (
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/shard"
	"rpp-node/prover/shard/divided"
	"rpp-node/prover/system"
)

// A divided key is a proving key that stores the preprocessed columns without their LDE and Merkle tree. In the first
// proof with such a key, the members (the coordinator and its helpers) build that tree together, in shards. The level at
// which the shards' subtrees end is the crown, and has 2^Job.CrownLog digests. The coordinator sends it to the helpers,
// and each member caches it, so that any member can coordinate a later proof without hashing the key again.
//
// Job.Cut(keyTree) reports whether the key's tree is built in shards, which requires a divided key.

// logLeavesPerKeyNode limits which cached crowns are sent to the helpers again in later proofs: each digest must cover
// at least 2^logLeavesPerKeyNode leaves. Only a helper that has missed the first proof gains from the crown, and
// sending it would noticeably slow a short proof.
const logLeavesPerKeyNode = 8

// keyTree names the tree over the preprocessed columns.
var keyTree = shard.TreeID{Round: system.Preprocessed}

// keyStepDigest returns the digest that identifies the step that hashes a divided key.
func keyStepDigest[T field.Element](j *shard.Job) Digest {
	return stepDigest(j, &shard.StepOf[T]{Kind: shard.Commit, Tree: keyTree}, Digest{})
}

// recordCachedKeyCrown adds the cached crown of a divided key to the crowns that the helpers get. This coordinator
// skips the step that hashes the key, and a helper that takes over can then skip it too.
func (r runner[T]) recordCachedKeyCrown() {
	j := r.state.Job
	if !j.Cut(keyTree) {
		return
	}
	cache, width := divided.CacheOf(j.Prep), 1<<j.CrownLog()
	// The crown may come from a proof without helpers, so this process's first split with the key sends it, however
	// small the key is.
	isFirstSplit := cache.MarkCoordinated()
	if !isFirstSplit && j.LogLeaves(keyTree) < j.CrownLog()+logLeavesPerKeyNode {
		return
	}
	// Digests returns the whole level of that width, or nil if it is not cached. A zero checksum stands for none.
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
	if !wellFormed || cache.Digests(width, 0, width) != nil { // unusable, or already cached
		return
	}
	// The commitment also covers the matrices that are too short to divide into shards.
	mats := j.Round(keyTree.Round).Mats
	small := make([]matrix.Matrix, len(mats))
	for i := range mats {
		if !j.Sharded(&mats[i]) {
			small[i] = p.Whole(keyTree.Round, i)
		}
	}
	// Hash the crown up to the Merkle cap, which is the circuit's commitment.
	top := j.Crown(p.dev, keyTree, k.nodes, small)
	defer top.Release()
	if slices.Equal(top.Top(), j.Sys.PrepCap) {
		cache.PutDigests(width, 0, k.nodes)
	}
}
