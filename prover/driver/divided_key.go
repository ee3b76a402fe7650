package driver

import (
	"slices"

	"rpp-node/prover/definition"
	"rpp-node/prover/device"
	"rpp-node/prover/internal/hidden"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/ntt"
	"rpp-node/prover/shard"
	"rpp-node/prover/shard/divided"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
)

// DefaultClusterKey returns the kind of key that a device makes for a circuit if the scheduler's grant names no kind.
// (A grant is the message that assigns a job to a device.) Workers of older releases use this kind for every proof, and
// the memory demands in the Raft log assume it. The threshold must therefore not change.
func DefaultClusterKey(s *system.System) KeyKind {
	const ordinaryBytesMax = 72 << 20
	if definition.ValuesBytes(s) > ordinaryBytesMax {
		return KeyDivided
	}
	return KeyOrdinary
}

// NewDividedKey returns a divided key. Such a key only refers to the system's preprocessed values, and each participant
// of a proof extends and hashes the cosets that it needs (see package divided). The key's first proof compares the
// values with the system's commitment. If the system has no commitment, NewDividedKey sets it to the result of
// CommitKey.
func NewDividedKey(s *system.System, dev device.Device) *stark.Key {
	k := &stark.Key{Sys: s, Programs: shard.NewPrograms(s)}
	if !s.HasPreprocessed() {
		return k
	}
	k.Prep = new(shard.Preprocessed)
	hidden.Set(k.Prep, new(divided.Cache)) // This attaches the cache without an exported field; see KeyCache.
	if s.PrepCap == nil {
		s.PrepCap = CommitKey(k, dev)
	}
	return k
}

// KeyCache returns the rows and digests that a divided key keeps between proofs. It returns nil for any other key.
func KeyCache(k *stark.Key) *divided.Cache {
	if k.Prep == nil {
		return nil
	}
	return divided.CacheOf(k.Prep)
}

// CommitKey computes the commitment of a divided key from its values, one coset at a time. It clears the key's cache,
// and stores there the lowest level of the crown, unless the crown is the whole tree. The crown is the top of the Merkle
// tree, which the coordinator builds on the shards' subtrees.
func CommitKey(k *stark.Key, dev device.Device) []merkle.Digest {
	s, cache, w := k.Sys, KeyCache(k), dividedWalk(k.Sys)
	cache.Clear()
	logCrown := defaultCrownLog(s)
	if w.logLeaves() <= logCrown { // The whole tree lies in the crown.
		return w.commitValues(dev, cosetSink{})
	}
	n := 1 << (logCrown - w.logCosets) // the nodes of the crown's lowest level that belong to one coset
	return w.commitValues(dev, cosetSink{takeSubtree: func(coset int, t *tree.Tree) {
		cache.PutDigests(1<<logCrown, coset*n, divided.CrownNodes(s.Suite(), t, n, 0, n))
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

// commitValues returns the commitment. It holds one coset in memory, and leaves the system's values as they are. The
// sink must not fail, because the walk's error is ignored.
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

// keyHeights returns log heights for a job that has no traces. Only those of the preprocessed tables matter.
func keyHeights(s *system.System) []int {
	heights := make([]int, len(s.Circuit.Tables))
	for i := range heights {
		if t := &s.Circuit.Tables[i]; t.PrepWidth > 0 {
			heights[i] = ntt.Log(t.PrepHeight())
		}
	}
	return heights
}
