package split

import (
	"math"
	"slices"
	"strings"
	"time"

	"rpp-node/prover/engine/shard"
)

// If the coordinator of a split proof is lost, its helpers still have much of the work, and a new coordinator should not
// repeat it. A coordinator begins by inviting each helper. This file defines the helper's answer, which says what it has:
//
//	the helper reports       so the coordinator can
//	its shards, how recent   give each shard to the participant that worked on it last (assignToLastHolders)
//	its crowns               skip the commitments that are finished
//	its Merkle subtrees      find out who has built each subtree (builderOf)
//
// A shard is a range of the committed rows, and a block is a run of shards that are extended together. In a commitment,
// each shard's rows are hashed into a Merkle subtree. The crown lists the top digests of all those subtrees, so it is
// enough to compute the commitment without the rows.

// readyMessage is a helper's answer to an invitation: its memory capacity, and the work that it has kept.
type readyMessage struct {
	heldShards    []int       // the shards that it has computed
	recency       []int       // for each of them, how recently; see updateRecency
	capacity      int         // the blocks whose rows it can hold; 0 if unlimited or not yet reported
	crowns        crowns      // the crowns that it has kept, one for each finished commitment
	builtSubtrees []subtreeID // the subtrees that it has built, and can answer queries from
	// These are its times as a helper so far: the longest for one request, and the time for one shard.
	longestRequest, earlierTimePerShard time.Duration
}

// subtreeID names a Merkle subtree by its step, its shard and the digest of its result.
type subtreeID struct {
	step   Digest
	shard  int
	result Digest
}

// visitor returns the function by which a coder measures, encodes or decodes the message. The plan limits the shard
// numbers.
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
		for i := range visitLength(c, &m.builtSubtrees, MaxEntries) {
			subtree := &m.builtSubtrees[i]
			c.bytes(subtree.step[:])
			visitNumber(c, &subtree.shard, shards-1)
			c.bytes(subtree.result[:])
		}
	}
}

// visitMilliseconds visits a duration as whole milliseconds, capped at math.MaxInt32.
func visitMilliseconds(c *coder, d *time.Duration) {
	n := int(min(d.Milliseconds(), math.MaxInt32))
	visitNumber(c, &n, math.MaxInt32)
	if c.mode == modeDecode {
		*d = time.Duration(n) * time.Millisecond
	}
}

// maxReadyBytes bounds the length of an encoded readyMessage.
func maxReadyBytes(plan shard.Plan) int {
	const (
		numberBytes     = 4
		fixedNumbers    = 5 // the capacity, the two times, and the lengths of heldShards and builtSubtrees
		numbersPerShard = 2 // its index and its recency
		subtreeBytes    = numberBytes + 2*digestBytes
	)
	shards := 1 << plan.LogShards
	return numberBytes*(fixedNumbers+numbersPerShard*shards) + maxCrownBytes + MaxEntries*subtreeBytes
}

// readyMessage returns the answer to an invitation for a state that is already loaded.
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
		computedHere := e.By == 0                                        // as a helper or as the coordinator
		isCommitment := strings.HasPrefix(e.Name, shard.Commit.String()) // The prefix also matches CommitFold steps.
		if computedHere && isCommitment {
			m.builtSubtrees = append(m.builtSubtrees, subtreeID{e.Step, e.Shard, e.Result})
		}
	}
	m.builtSubtrees = m.builtSubtrees[:min(len(m.builtSubtrees), MaxEntries)]
	return m
}

// updateRecency records that the participant has computed a step for some shards. A shard's recency says how far the
// proof had come at that time. After a takeover, each shard goes to the participant with the highest recency.
//
// Recencies must be comparable between participants, so their clock is the number of crowns, which the coordinator sends
// to all helpers. A commitment is the last step before the next crown, so it ranks above the other steps:
//
//	crowns so far  other step  commitment
//	0              1           2
//	1              3           4
//
// Zero means that the participant has never computed the shard. Queries, proofs of work and confirmations do not count,
// because they need not go to a shard's owner.
func (s *ParticipantState) updateRecency(k shard.Kind, shards []int) {
	if k == shard.Query || k == shard.Grind || k == shard.Confirm {
		return
	}
	progress := 2*len(s.crowns) + 1
	if k == shard.Commit || k == shard.CommitFold {
		progress++
	}
	for _, i := range shards {
		s.recency[i] = progress
	}
}
