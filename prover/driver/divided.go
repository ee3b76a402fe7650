package driver

import (
	"slices"

	"rpp-node/prover/definition"
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/hidden"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/ntt"
	"rpp-node/prover/shard"
	"rpp-node/prover/shard/divided"
	"rpp-node/prover/stark"
	"rpp-node/prover/stark/footprint"
	"rpp-node/prover/system"
)

// DividesKey reports whether the devices of a cluster divide a circuit's key. All participants of a proof must agree on
// that, so only keys are divided that are too large for a worker which knows no divided keys.
func DividesKey(s *system.System) bool {
	const mostWholeBytes = 72 << 20
	return definition.ValuesBytes(s) > mostWholeBytes
}

// ClusterKey is the kind of key that the devices of a cluster have for a circuit.
func ClusterKey(s *system.System) KeyKind {
	if DividesKey(s) {
		return KeyDivided
	}
	return KeyOrdinary
}

// NewDividedKey returns a key that reads the system's preprocessed values where they lie (see package divided). Its first
// proof compares them with the system's commitment. If the system has no commitment, it receives the result of CommitKey.
func NewDividedKey(s *system.System, dev device.Device) *stark.Key {
	k := emptyKey(s)
	if s.HasPreprocessed() && s.PrepCap == nil {
		s.PrepCap = CommitKey(k, dev)
	}
	return k
}

// emptyKey returns a divided key that has neither rows nor digests yet.
func emptyKey(s *system.System) *stark.Key {
	k := &stark.Key{Sys: s, Programs: shard.NewPrograms(s)}
	if s.HasPreprocessed() {
		k.Prep = new(shard.Preprocessed)
		hidden.Set(k.Prep, new(divided.Cache))
	}
	return k
}

// KeyCache returns nil unless the key is divided.
func KeyCache(k *stark.Key) *divided.Cache {
	if k.Prep == nil {
		return nil
	}
	return divided.Of(k.Prep)
}

// CommitKey computes the commitment of a divided key from its values, one coset at a time.
func CommitKey(k *stark.Key, dev device.Device) []merkle.Digest { return commitKey(k, dev, func() {}) }

// CommitSystem is CommitKey for a system that has preprocessed values, and needs no key. It calls afterBlock between
// the blocks.
func CommitSystem(s *system.System, dev device.Device, afterBlock func()) []merkle.Digest {
	k := emptyKey(s)
	defer k.Release()
	return commitKey(k, dev, afterBlock)
}

func commitKey(k *stark.Key, dev device.Device, afterBlock func()) []merkle.Digest {
	cache, plan, id := KeyCache(k), shard.DefaultPlan(), shard.TreeID{Round: system.Preprocessed}
	cache.Clear()
	if dev == nil {
		dev = new(device.CPU)
	}
	plan.LogShards = CommitLogBlocks(k.Sys)
	job := shard.NewJob(k.Sys, k.Prep, k.Programs, keyHeights(k.Sys), nil, plan)
	commit := commitShards[field.E]
	if k.Sys.Ext.Wide() {
		commit = commitShards[field.EWide]
	}
	base, top := commit(job, id, dev, afterBlock)
	cache.KeepDigests(1<<job.CrownLog(), 0, base)
	return top
}

// CommitLogBlocks is the log of the number of blocks in which CommitKey extends the values. A block is one coset, unless
// there are more cosets than a plan can have shards.
func CommitLogBlocks(s *system.System) int { return min(s.FRI.LogBlowup, shard.MaxLogShards) }

// CommitKeyBytes is the memory of the rows that CommitKey holds.
func CommitKeyBytes(s *system.System) int64 {
	return footprint.Proof{Sys: s, LogHeights: keyHeights(s)}.KeyBytes(CommitLogBlocks(s), 1)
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

// commitShards returns the level of a tree at which its shards end, and its cap.
func commitShards[T field.Element](job *shard.Job, id shard.TreeID, dev device.Device, afterBlock func()) (base, top []merkle.Digest) {
	p := shard.NewParticipantOf[T](job, nil, dev, shard.Part{Alone: true, Frugal: true})
	defer p.Release()
	if job.Cut(id) {
		for block := range job.Shards() {
			results, _ := p.Do(&shard.StepOf[T]{Kind: shard.Commit, Tree: id}, block) // A valid step cannot fail on a CPU.
			base = append(base, results[0].Digests...)
			afterBlock()
		}
	}
	mats := job.Round(id.Round).Mats
	small := make([]matrix.Matrix, len(mats))
	for i := range mats {
		if !job.Sharded(&mats[i]) {
			small[i] = p.Whole(id.Round, i)
		}
	}
	crown := job.Crown(dev, id, base, small)
	defer crown.Release()
	return base, slices.Clone(crown.Top())
}
