package split

import (
	"slices"

	"rpp-node/prover/merkle"
	"rpp-node/prover/shard"
)

// When a commitment is complete, the coordinator sends its results to the helpers. A helper that takes over then has the
// results of the lost participants too, so it does not run that step again.

// These bound the crowns that a seat keeps. A crown usually has 128 KiB, and a proof has one for each Merkle tree.
const (
	maxCrowns     = 2 * maxLogHeight
	maxCrownBytes = 16 << 20 // of all crowns together
)

// logLeavesPerSharedNode is the log of the fewest leaves below each node of the crown of a FRI round that is sent to the helpers.
const logLeavesPerSharedNode = 6

// crown holds the results of a step that has built Merkle subtrees.
type crown struct {
	step      Digest
	nodes     []merkle.Digest // of all shards
	checksums []Digest        // by shard; see reply
}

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

// deduplicateCrowns replaces a helper's crowns by those that another member has brought, so that each takes memory only once.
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

// takeUnsentCrowns returns the crowns that a helper lacks. The caller sends them.
func (c *Coordinator) takeUnsentCrowns(m *member) (unsent crowns) {
	for _, k := range c.state.crowns {
		if m.crowns.find(k.step) == nil {
			unsent = append(unsent, k)
		}
	}
	m.crowns = append(m.crowns, unsent...)
	return unsent
}

// shouldShareCrown reports whether the helpers get the crown of a step. Every proof pays for sending it, while only a takeover
// gains. A short proof therefore sends no crown of a FRI round. Nor does any proof send the crowns of the last rounds,
// whose trees a successor builds again in about the time that the sending takes.
func (c *Coordinator) shouldShareCrown(s *step) bool {
	if s.extendsMatrices {
		return true
	}
	j := c.state.Job
	commitsFRIRound := s.buildsSubtrees && s.tree.Folding
	return commitsFRIRound && c.isOpen() && j.LogLeaves(s.tree) >= j.CrownLog()+logLeavesPerSharedNode
}

// shareCrowns sends the new crowns to the helpers that wait for a request. The other helpers get them with their next request.
func (c *Coordinator) shareCrowns() {
	var (
		calls   []*call
		encoded crowns // Most helpers lack the same crowns, so they share one frame.
		shared  frame
	)
	for _, m := range c.members[1:] {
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

// recordCrown records the results of a step that has just ended.
func (r runner[T]) recordCrown(s *step, results []shard.ResultOf[T]) {
	k := crown{step: s.digest, checksums: s.checksums}
	for _, result := range results {
		k.nodes = append(k.nodes, result.Digests...)
	}
	r.state.crowns.add(k)
}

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
