package split

import (
	"math"
	"slices"
	"strings"
	"time"

	"rpp-node/prover/shard"
)

// readyMessage answers an invitation with what the helper has from an earlier coordinator, and with its shard.Part.Blocks.
type readyMessage struct {
	heldShards      []int // the shards that it has computed
	recency         []int // for each of them, see ParticipantState.recency
	capacity        int   // the blocks whose rows it can hold; 0 if unlimited or not yet reported
	crowns          crowns
	builtSubtrees   []subtreeID
	supportsConfirm bool // it speaks version 6, and so takes Confirm steps
	// These are ParticipantState.longestRequest and ParticipantState.timePerShard.
	longestRequest, earlierTimePerShard time.Duration
}

// subtreeID names a Merkle subtree by its step, its shard and the digest of its result.
type subtreeID struct {
	step   Digest
	shard  int
	result Digest
}

// version6Marker is the subtree with which a helper announces version 6. A coordinator of version 5 refuses any further field,
// but ignores a subtree of an unknown step.
var version6Marker = subtreeID{step: Digest{'R', 'P', 'P', 'S', 'T', 'E', 'P', 6}}

// visitor returns the encoding of the answer under a plan.
func (m *readyMessage) visitor(plan shard.Plan) func(*coder) {
	shards := 1 << plan.LogShards
	return func(c *coder) {
		visitShards(c, &m.heldShards, shards)
		for i := range sizedList(c, &m.recency, len(m.heldShards)) {
			visitNumber(c, &m.recency[i], math.MaxInt32)
		}
		visitNumber(c, &m.capacity, shards)
		visitMilliseconds(c, &m.longestRequest)
		visitMilliseconds(c, &m.earlierTimePerShard)
		m.crowns.visit(c)
		m.visitSubtrees(c, shards)
	}
}

// visitSubtrees visits the list of subtrees, whose first entry may announce the version.
func (m *readyMessage) visitSubtrees(c *coder, shards int) {
	list := m.builtSubtrees
	if m.supportsConfirm {
		list = slices.Concat([]subtreeID{version6Marker}, list[:min(len(list), MaxEntries-1)])
	}
	for i := range visitLength(c, &list, MaxEntries) {
		c.bytes(list[i].step[:])
		visitNumber(c, &list[i].shard, shards-1)
		c.bytes(list[i].result[:])
	}
	if c.mode != modeDecode {
		return
	}
	m.supportsConfirm = len(list) > 0 && list[0] == version6Marker
	if m.supportsConfirm {
		list = list[1:]
	}
	m.builtSubtrees = list
}

// visitMilliseconds visits a duration.
func visitMilliseconds(c *coder, d *time.Duration) {
	n := int(min(d.Milliseconds(), math.MaxInt32))
	visitNumber(c, &n, math.MaxInt32)
	if c.mode == modeDecode {
		*d = time.Duration(n) * time.Millisecond
	}
}

// maxReadyBytes bounds the bytes of the answer.
func maxReadyBytes(plan shard.Plan) int {
	return 4*(5+2<<plan.LogShards) + maxCrownBytes + MaxEntries*(4+2*digestBytes)
}

// readyMessage describes a loaded seat.
func (s *ParticipantState) readyMessage() readyMessage {
	m := readyMessage{
		capacity:            s.capacity,
		crowns:              slices.Clip(s.crowns),
		longestRequest:      s.longestRequest,
		earlierTimePerShard: s.timePerShard,
	}
	for i, recency := range s.recency {
		if recency > 0 {
			m.heldShards = append(m.heldShards, i)
			m.recency = append(m.recency, recency)
		}
	}
	for _, e := range s.Journal {
		if e.By == 0 && strings.HasPrefix(e.Name, shard.Commit.String()) {
			m.builtSubtrees = append(m.builtSubtrees, subtreeID{e.Step, e.Shard, e.Result})
		}
	}
	return m
}

// updateRecency records that the seat has computed a step for some shards. Queries, proofs of work and confirmations do not
// count, because they do not go to a shard's owner.
func (s *ParticipantState) updateRecency(k shard.Kind, shards []int) {
	if k == shard.Query || k == shard.Grind || k == shard.Confirm {
		return
	}
	progress := 2*len(s.crowns) + 1
	if k == shard.Commit || k == shard.CommitFold { // It is the last step before the next crown.
		progress++
	}
	for _, i := range shards {
		s.recency[i] = progress
	}
}
