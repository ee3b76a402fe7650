package engine

import (
	"slices"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/shard/divided"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
)

// An ordinary proving key stores the LDE of the circuit's preprocessed columns and its Merkle tree, which takes several
// times the memory of the columns' values. A divided key only refers to the values, and the work is divided among the
// processes that share a proof: each extends and hashes the cosets of the LDE that it needs (see package divided).
//
// The commitment to the columns (System.PrepCap) still depends on the whole LDE. This file computes it one coset at a
// time, so that the whole LDE need not be in memory.

// keyOfValues returns a divided key. If the system has no commitment yet, keyOfValues sets it to the result of
// CommitKey. Otherwise nothing is hashed now, and the key's first proof compares the values with the commitment.
func keyOfValues(s *system.System, dev device.Device) *stark.Key {
	k := &stark.Key{Sys: s, Programs: shard.NewPrograms(s)}
	if !s.HasPreprocessed() {
		return k
	}
	k.Prep = &shard.Preprocessed{Cache: new(divided.Cache)}
	if s.PrepCap == nil {
		s.PrepCap = CommitKey(k, dev)
	}
	return k
}

// DefaultClusterKey returns the kind of key that a device makes for a circuit if the scheduler's grant names no kind.
// (A grant is the message that assigns a job to a device.) The memory demands in the Raft log assume this kind, so the
// threshold must not change.
func DefaultClusterKey(s *system.System) KeyKind {
	const ordinaryBytesMax = 72 << 20
	if definition.ValuesBytes(s) > ordinaryBytesMax {
		return KeyDivided
	}
	return KeyOrdinary
}

// KeyCache returns the rows and digests that a divided key keeps between proofs. It returns nil for any other key.
func KeyCache(k *stark.Key) *divided.Cache {
	if k.Prep == nil {
		return nil
	}
	return k.Prep.Cache
}

// CommitKey computes the commitment of a divided key from its values, and clears the key's cache.
//
// In a proof, the Merkle tree is built in two parts: a subtree for each shard (range of rows), and above these the top
// of the tree, called the crown. CommitKey builds the whole tree anyway, so it caches the crown's lowest level for
// later proofs. It works by cosets, not by shards. The leaves are in bit-reversed order, so each coset is a contiguous
// range of them. For example, if the level has 64 nodes and there are 4 cosets, coset 2 supplies the nodes 32 to 47.
func CommitKey(k *stark.Key, dev device.Device) []merkle.Digest {
	s, cache, walk := k.Sys, KeyCache(k), dividedWalk(k.Sys)
	cache.Clear()
	logCrown := defaultCrownLog(s)
	if walk.logLeaves() <= logCrown { // The whole tree lies in the crown, so nothing is cached.
		return walk.commitValues(dev, cosetSink{})
	}
	nodesPerCoset := 1 << (logCrown - walk.logCosets)
	return walk.commitValues(dev, cosetSink{takeSubtree: func(coset int, t *tree.Tree) {
		// Take the whole level of the coset's subtree that is nodesPerCoset wide, and store it at the coset's offset.
		cache.PutDigests(1<<logCrown, coset*nodesPerCoset, divided.CrownNodes(s.Suite(), t, nodesPerCoset, 0 /* first */, nodesPerCoset))
		t.Release()
	}})
}

// CommitSystem is CommitKey for a system that has preprocessed values, and needs no key. It calls afterCoset between
// the cosets.
func CommitSystem(s *system.System, dev device.Device, afterCoset func()) []merkle.Digest {
	return dividedWalk(s).commitValues(dev, cosetSink{afterCoset: func(int) error {
		afterCoset()
		return nil
	}})
}

// CommitKeyBytes is the memory that CommitKey and CommitSystem need beside the values, on a device with that many threads.
func CommitKeyBytes(s *system.System, workers int) int64 {
	return dividedWalk(s).memory(workers).total()
}

// dividedWalk returns a cosetWalk, which commits to the preprocessed values one coset at a time. It has as many cosets
// as the blow-up factor, but no more than the largest number of shards.
func dividedWalk(s *system.System) cosetWalk {
	return KeyPlan{Sys: s}.newWalk(min(s.FRI.LogBlowup, shard.MaxLogShards))
}

// commitValues extends and hashes the values coset by coset, hands the intermediate results to sink, and returns the
// commitment. It works on a copy, so the system's values stay as they are. The sink must not fail, because the walk's
// error is ignored.
func (w cosetWalk) commitValues(dev device.Device, sink cosetSink) []merkle.Digest {
	if dev == nil {
		dev = new(device.CPU)
	}
	var buffers []matrix.Matrix
	for _, t := range w.tables {
		height := 1 << w.logRows(t)
		// Grow cannot fail, because CopyValues reserves the capacity for height rows.
		rows, _ := divided.CopyValues(w.sys, t.index, height, dev.For).Grow(height)
		defer rows.Put()
		buffers = append(buffers, rows)
	}
	top, _ := w.run(dev, w.extensionSource(dev, buffers), sink)
	defer top.Release()
	return slices.Clone(top.Top())
}

// keyHeights returns the log height of each preprocessed table, and 0 for the others, whose heights depend on a witness.
// That is enough for KeyCost, which considers only the preprocessed columns.
func keyHeights(s *system.System) []int {
	heights := make([]int, len(s.Circuit.Tables))
	for i := range heights {
		if t := &s.Circuit.Tables[i]; t.PrepWidth > 0 {
			heights[i] = ntt.Log(t.PrepHeight())
		}
	}
	return heights
}
