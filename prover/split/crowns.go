package split

import (
	"slices"

	"rpp-node/prover/merkle"
	"rpp-node/prover/shard"
)

// The crown of a Merkle tree is its top, which is too small to divide into shards. A crown is stored here as its lowest
// level: the digests at which the shards' subtrees meet it. Those digests are the results of the step that has
// committed to the tree.
//
// When a commitment is complete, the coordinator usually sends its crown to the helpers. A helper that takes over from
// a lost coordinator then has the results of the lost participants too, so it does not run that step again.

// These bound the crowns that a participant keeps. A crown usually has 128 KiB, and a proof has at most one for each
// Merkle tree.
const (
	maxCrowns     = 2 * maxLogHeight
	maxCrownBytes = 16 << 20 // of all crowns together
)

// logLeavesPerSharedNode limits which FRI rounds have their crown sent to the helpers: each of the crown's digests must
// cover at least 2^logLeavesPerSharedNode leaves.
const logLeavesPerSharedNode = 6

// crown holds the results of a step that has built Merkle subtrees.
type crown struct {
	step      Digest          // see stepDigest
	nodes     []merkle.Digest // the digests of all shards, in shard order
	checksums []Digest        // by shard: of the rows under the subtree, in a hiding proof (shard/checksum.go)
}

// visit encodes or decodes the crown, depending on the coder. The last argument of visitLength bounds a decoded length.
func (k *crown) visit(c *coder) {
	c.bytes(k.step[:])
	c.digests(visitLength(c, &k.nodes, len(c.buf)/digestBytes))
	for i := range visitLength(c, &k.checksums, 1<<shard.MaxLogShards) {
		c.bytes(k.checksums[i][:])
	}
}

// crowns is a list with at most one crown for each step.
type crowns []crown

func (list *crowns) visit(c *coder) {
	for i := range visitLength(c, list, maxCrowns) {
		(*list)[i].visit(c)
	}
}

// find returns the crown of a step, or nil.
func (list crowns) find(step Digest) *crown {
	if at := slices.IndexFunc(list, func(k crown) bool { return k.step == step }); at >= 0 {
		return &list[at]
	}
	return nil
}

// add keeps the crowns that are new and fit within the limits.
func (list *crowns) add(more ...crown) {
	for _, k := range more {
		if list.find(k.step) != nil || len(*list) >= maxCrowns {
			continue
		}
		if encodedBytes(list.visit)+encodedBytes(k.visit) <= maxCrownBytes {
			*list = append(*list, k)
		}
	}
}

// deduplicateCrowns replaces each crown in a helper's list by a member's copy for the same step, if there is one, so
// that each crown takes memory only once.
func (c *Coordinator) deduplicateCrowns(list crowns) {
	for i := range list {
		for _, m := range c.members {
			if k := m.crowns.find(list[i].step); k != nil {
				list[i] = *k
				break
			}
		}
	}
}

// takeUnsentCrowns returns the crowns that a helper lacks, and records them as sent. The caller must send them.
func (c *Coordinator) takeUnsentCrowns(m *member) (unsent crowns) {
	for _, k := range c.state.crowns {
		if m.crowns.find(k.step) == nil {
			unsent = append(unsent, k)
		}
	}
	m.crowns = append(m.crowns, unsent...)
	return unsent
}

// shouldShareCrown reports whether the helpers get the crown of a step. Every proof pays for sending a crown, while
// only a takeover gains from it. The crowns of matrix commitments are always sent. The crowns of FRI rounds are sent
// only in a group that helpers can join, because other proofs are short. Even there, the last rounds are left out,
// since a new coordinator builds their trees again in about the time that the sending takes.
func (c *Coordinator) shouldShareCrown(s *step) bool {
	if s.extendsMatrices {
		return true
	}
	j := c.state.Job
	commitsFRIRound := s.buildsSubtrees && s.tree.Folding
	return commitsFRIRound && c.isOpen() && j.LogLeaves(s.tree) >= j.CrownLog()+logLeavesPerSharedNode
}

// shareCrowns sends the new crowns to the idle helpers that have loaded the traces, and briefly waits for the writes.
// The other helpers get the crowns with their next request.
func (c *Coordinator) shareCrowns() {
	var (
		calls   []*call
		encoded crowns // Most helpers lack the same crowns, so they share one frame.
		shared  frame
	)
	for _, m := range c.members[1:] { // Member 0 is the coordinator.
		if m.inFlight != nil || !m.hasLoadedTraces {
			continue
		}
		unsent := c.takeUnsentCrowns(m)
		if unsent == nil {
			continue
		}
		if !slices.EqualFunc(unsent, encoded, func(a, b crown) bool { return a.step == b.step }) {
			encoded = unsent
			shared = encodeFrame(visitNotice(unsent))
		}
		calls = append(calls, c.sendNotice(m, shared))
	}
	c.awaitSelectedCalls(func(r *call) bool { return slices.Contains(calls, r) }, c.clock.after(writeTimeout))
}

// recordCrown keeps the results of a step that has just ended as a crown in the coordinator's state.
func (r runner[T]) recordCrown(s *step, results []shard.ResultOf[T]) {
	k := crown{step: s.digest, checksums: s.checksums}
	for _, result := range results {
		k.nodes = append(k.nodes, result.Digests...)
	}
	r.state.crowns.add(k)
}

// restore splits a crown into the results by shard. It returns nil if the crown has the wrong shape or invalid digests.
func (t *stepExecutor[T]) restore(k *crown) []shardResult {
	j := t.template.job
	width := len(blankResult(j, &t.template.step, 0).Digests)
	if len(k.nodes) != width*j.Shards() || len(k.checksums) != j.Shards() || !validDigests(j, k.nodes) {
		return nil
	}
	shardResults := make([]shardResult, j.Shards())
	for i := range shardResults {
		result := shard.ResultOf[T]{Digests: slices.Clone(k.nodes[i*width:][:width])}
		digest := resultMessage[T]{job: j, result: &result}.resultDigest()
		shardResults[i] = shardResult{result: result, digest: digest, checksum: k.checksums[i]}
	}
	return shardResults
}
