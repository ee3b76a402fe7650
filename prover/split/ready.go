package split

import (
	"math"
	"slices"
	"strings"
	"time"

	"rpp-node/prover/shard"
)

// ready answers an invitation with what the helper has from an earlier coordinator, and with its shard.Part.Blocks.
type ready struct {
	held     []int // the shards that it has computed
	recency  []int // for each of them, see ParticipantState.recency
	capacity int   // the blocks whose rows it can hold; 0 if unlimited or not yet reported
	crowns   crowns
	built    []subtree
	confirms bool // it speaks version 6, and so takes Confirm steps
	// These are ParticipantState.longestRequest and ParticipantState.timePerShard.
	longestRequest, earlierTimePerShard time.Duration
}

// subtree names a Merkle subtree by its step, its shard and the digest of its result.
type subtree struct {
	step   Digest
	shard  int
	result Digest
}

// version6 is the subtree with which a helper announces version 6. A coordinator of version 5 refuses any further field,
// but ignores a subtree of an unknown step.
var version6 = subtree{step: Digest{'R', 'P', 'P', 'S', 'T', 'E', 'P', 6}}

// message returns the encoding of the answer under a plan.
func (m *ready) message(plan shard.Plan) func(*coder) {
	shards := 1 << plan.LogShards
	return func(c *coder) {
		visitShards(c, &m.held, shards)
		for i := range sized(c, &m.recency, len(m.held)) {
			number(c, &m.recency[i], math.MaxInt32)
		}
		number(c, &m.capacity, shards)
		milliseconds(c, &m.longestRequest)
		milliseconds(c, &m.earlierTimePerShard)
		m.crowns.visit(c)
		m.visitSubtrees(c, shards)
	}
}

// visitSubtrees visits the list of subtrees, whose first entry may announce the version.
func (m *ready) visitSubtrees(c *coder, shards int) {
	list := m.built
	if m.confirms {
		list = slices.Concat([]subtree{version6}, list[:min(len(list), MaxEntries-1)])
	}
	for i := range counted(c, &list, MaxEntries) {
		c.bytes(list[i].step[:])
		number(c, &list[i].shard, shards-1)
		c.bytes(list[i].result[:])
	}
	if c.mode != reading {
		return
	}
	m.confirms = len(list) > 0 && list[0] == version6
	if m.confirms {
		list = list[1:]
	}
	m.built = list
}

// milliseconds visits a duration.
func milliseconds(c *coder, d *time.Duration) {
	n := int(min(d.Milliseconds(), math.MaxInt32))
	if number(c, &n, math.MaxInt32); c.mode == reading {
		*d = time.Duration(n) * time.Millisecond
	}
}

// maxReady bounds the bytes of the answer.
func maxReady(plan shard.Plan) int {
	return 4*(5+2<<plan.LogShards) + maxCrownBytes + MaxEntries*(4+2*digestBytes)
}

// ready describes a loaded seat.
func (s *ParticipantState) ready() ready {
	m := ready{capacity: s.capacity, crowns: slices.Clip(s.crowns), longestRequest: s.longestRequest, earlierTimePerShard: s.timePerShard}
	for i, recency := range s.recency {
		if recency > 0 {
			m.held = append(m.held, i)
			m.recency = append(m.recency, recency)
		}
	}
	for _, e := range s.Journal {
		if e.By == 0 && strings.HasPrefix(e.Name, shard.Commit.String()) {
			m.built = append(m.built, subtree{e.Step, e.Shard, e.Result})
		}
	}
	return m
}

// noteWork records that the seat has computed a step for some shards. Queries, proofs of work and confirmations do not
// count, because they do not go to a shard's owner.
func (s *ParticipantState) noteWork(k shard.Kind, shards []int) {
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
