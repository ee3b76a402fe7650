package split

import (
	"slices"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// A proof needs the Merkle tree over the circuit's preprocessed columns. An ordinary proving key stores that tree, but a
// divided key stores only the columns' values. The tree is the same in every proof, so this file lets the members of a
// group (the coordinator and its helpers) remember it instead of hashing the columns again.
//
// They exchange one level of the tree, the crown: the 2^Job.CrownLog digests at which the shards' subtrees end.
//
//  1. In the first proof with the key, each member hashes its own shards, and so knows only its piece of the crown.
//  2. The coordinator collects the pieces, and sends the whole crown to the helpers.
//  3. Each helper with a divided key checks and caches the crown (cacheKeyCrown), and can then coordinate a later proof
//     without step 1.
//  4. A coordinator that skips step 1 may send its cached crown instead (recordCachedKeyCrown).
//
// These steps happen only if Job.Cut(keyTree) is true on the coordinator, which means that its key is divided and the
// tree has shards. A helper with an ordinary key takes part in step 1, but does not cache the crown.

// logLeavesPerKeyNode decides whether a key is large enough for its cached crown to be sent in every proof: each digest
// must cover at least 2^8 leaves, so a crown of 16 digests needs a tree of 4096. Only a helper that has missed the first
// proof gains from the repetition, and it would noticeably slow a short proof.
const logLeavesPerKeyNode = 8

// keyTree names the tree over the preprocessed columns.
var keyTree = shard.TreeID{Round: system.Preprocessed}

// keyStepDigest returns the digest that identifies the step that hashes a divided key.
func keyStepDigest[T field.Element](j *shard.Job) Digest {
	return stepDigest(j, &shard.StepOf[T]{Kind: shard.Commit, Tree: keyTree}, Digest{})
}

// recordCachedKeyCrown adds the cached crown of a divided key to the crowns that the helpers get, as if this proof had
// hashed the key. A helper that takes over as coordinator can then skip that step too. It runs after the first step.
func (r runner[T]) recordCachedKeyCrown() {
	j := r.state.Job
	if !j.Cut(keyTree) {
		return
	}
	cache, width := j.Prep.Cache, 1<<j.CrownLog()
	// If a proof without helpers has filled the cache, the crown has not been sent yet. This process's first split with
	// the key therefore sends it, however small the key is.
	isFirstSplit := cache.MarkCoordinated()
	if !isFirstSplit && j.LogLeaves(keyTree) < j.CrownLog()+logLeavesPerKeyNode {
		return
	}
	// Digests returns the whole level of that width, or nil if it is not cached. A zero checksum stands for none.
	if nodes := cache.Digests(width, 0, width); nodes != nil {
		r.state.crowns.add(crown{step: keyStepDigest[T](j), nodes: nodes, checksums: make([]Digest, j.Shards())})
	}
}

// cacheKeyCrown runs on a helper for each message from the coordinator, and caches the key's crown if the message has
// it. Any member may have contributed false digests, so the helper first checks them against the circuit's commitment.
func (p *participant[T]) cacheKeyCrown(j *shard.Job, received crowns) {
	if len(received) == 0 || !j.Cut(keyTree) {
		return
	}
	cache, width := j.Prep.Cache, 1<<j.CrownLog()
	k := received.find(keyStepDigest[T](j))
	wellFormed := k != nil && len(k.nodes) == width && validDigests(j, k.nodes)
	if !wellFormed || cache.Digests(width, 0, width) != nil { // unusable, or already cached
		return
	}
	// Matrices that are too short to divide into shards enter the tree above the shards' subtrees, so the check needs
	// their rows too.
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
