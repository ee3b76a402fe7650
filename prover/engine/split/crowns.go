package split

import (
	"slices"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/merkle"
)

// If the coordinator is lost, a helper takes over and runs the proof again from the start. Rebuilding the Merkle trees
// would be expensive, so the helpers get a small backup of the finished trees.
//
// Each shard hashes its own rows up to a fixed level of the tree. The coordinator computes the rest, called the crown,
// from the digests at that level. Those digests are the results of the step that commits to the tree, so they serve as
// the backup, and "crown" in this file means just them. By default the level has 4096 digests (128 KiB), so each of
// 4 shards contributes 1024.
//
// After a step, RunStep asks shouldShareCrown, and if so calls recordCrown and shareCrowns. After a takeover,
// restoreStep turns a member's crown back into the step's results (restore), instead of running the step.

// These bound the crowns that a participant keeps. A proof has at most one crown for each Merkle tree.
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

// deduplicateCrowns takes the list with which a helper has answered the invitation. Several members may list the same
// crown, so it replaces each by a member's existing copy, if there is one, to keep it in memory only once.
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
// only a takeover gains from it, so the answer depends on what the step commits to:
//   - The crown of a commitment to matrices is always sent.
//   - The crown of a FRI round is sent only in an open group, which helpers can join during the proof. Other proofs are
//     short. The tree must also be large (2^18 leaves by default), because a new coordinator rebuilds a smaller tree in
//     about the time that the sending takes.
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
		shared  frame  // Most helpers lack the same crowns, so the latest frame is reused.
		encoded crowns // the crowns in that frame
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
	nodesPerShard := len(blankResult(j, &t.template.step, 0).Digests)
	if len(k.nodes) != nodesPerShard*j.Shards() || len(k.checksums) != j.Shards() || !validDigests(j, k.nodes) {
		return nil
	}
	shardResults := make([]shardResult, j.Shards())
	for i := range shardResults {
		result := shard.ResultOf[T]{Digests: slices.Clone(k.nodes[i*nodesPerShard:][:nodesPerShard])}
		digest := resultMessage[T]{job: j, result: &result}.resultDigest()
		shardResults[i] = shardResult{result: result, digest: digest, checksum: k.checksums[i]}
	}
	return shardResults
}
