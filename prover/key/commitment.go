//width:31

package key

import (
	"slices"
	"sync"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/soundness"
)

// maxCommitments bounds the commitments that are remembered: a release has fewer keys.
const maxCommitments = 256

// commitments are those that this process has computed, by the fingerprint of the key
// without one. They are results, so nobody notices but by the time that they save.
var commitments struct {
	sync.Mutex
	known map[Digest]*committed // guarded by Mutex
}

type committed struct {
	once sync.Once
	cap  []merkle.Digest // set by once
}

// Own derives a key from a circuit and its parameters, with everything in it.
func Own(family, variant string, version uint32, s *system.System, p soundness.Profile, heights [][]int, dev device.Device) *Verifying {
	s.PrepCap = nil // whatever it says
	k := Describe(family, variant, version, s, p, heights)
	s.PrepCap = commitment(s, k, dev)
	k.PrepCap = s.PrepCap
	return k
}

// commitment computes the commitment to the preprocessed columns of s, of which bare says
// everything else: once in a process, however many ask at the same time.
func commitment(s *system.System, bare *Verifying, dev device.Device) []merkle.Digest {
	if !s.HasPreprocessed() {
		return nil
	}
	name := bare.Fingerprint()
	commitments.Lock()
	c := commitments.known[name]
	if c == nil {
		if commitments.known == nil || len(commitments.known) == maxCommitments {
			commitments.known = map[Digest]*committed{}
		}
		c = &committed{}
		commitments.known[name] = c
	}
	commitments.Unlock()
	c.once.Do(func() {
		p := shard.Preprocess(s, dev)
		defer p.Tree.Release()
		c.cap = slices.Clone(p.Tree.Top())
	})
	return slices.Clone(c.cap)
}
