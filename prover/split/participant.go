package split

import (
	"fmt"
	"reflect"
	"time"

	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/hidden"
	"rpp-node/prover/matrix"
	"rpp-node/prover/shard"
	"rpp-node/prover/stark"
)

// ParticipantState holds one participant's data for a proof. It survives the loss of the coordinator: the next coordinator
// skips the commitments whose crowns a seat has kept, and its other steps reuse the rows and Merkle subtrees.
type ParticipantState struct {
	Job         *shard.Job
	Participant Participant
	Journal     []Entry

	capacity     int           // shard.Part.Blocks
	frugal       bool          // it has the memory for the Merkle trees and codewords of all shards
	timePerShard time.Duration // its time for one shard as a helper, which estimates a shard's cost if it becomes the coordinator
	// longestRequest is the longest time that it has taken as a helper for one request.
	longestRequest time.Duration

	crowns crowns
	// recency has, by shard, a number that grows with the proof's progress at the seat's last work on it, or 0 if there was none.
	recency []int
}

// Participant is a shard.ParticipantOf with any element type.
type Participant interface {
	Made() shard.Work
	Release()

	serve(s *ParticipantState, l, relay *Link, clock *optionalClock) error
	coordinate(c *Coordinator, k *stark.Key, w *stark.Witness, o stark.Options) ([]byte, error)
}

// Load gives an empty seat its job and traces.
func (s *ParticipantState) Load(j *shard.Job, traces []matrix.Matrix, dev device.Device, part shard.Part) {
	s.Job = j
	s.capacity = part.Blocks
	s.frugal = part.Frugal
	s.crowns = nil
	s.recency = make([]int, j.Shards())
	if j.Sys.Ext.Wide() {
		s.Participant = &participant[field.EWide]{ParticipantOf: shard.NewParticipantOf[field.EWide](j, traces, dev, part), dev: dev}
	} else {
		s.Participant = &participant[field.E]{ParticipantOf: shard.NewParticipantOf[field.E](j, traces, dev, part), dev: dev}
	}
}

// participant refuses a step that contradicts an earlier step. It would otherwise answer from what it has made for
// the earlier step, and a coordinator could have it blamed for that answer.
type participant[T field.Element] struct {
	*shard.ParticipantOf[T]
	dev          device.Device
	challenges   shard.SeenOf[T]
	chunksDigest Digest // names decided.Chunks
}

var errChallengeChanged = fmt.Errorf("%w: a step contradicts the challenges of an earlier step", stark.ErrResult)

// checksummer is the hidden part of a shard.ParticipantOf.
type checksummer interface {
	Checksum(id shard.TreeID, shard int) Digest
}

// runRequest computes what is requested.
func (p *participant[T]) runRequest(r *request[T]) ([]shardResult, []frame, error) {
	consistent := p.recordChallenges(&r.step.Seen, r.chunksDigest)
	if !consistent {
		return nil, nil, errChallengeChanged
	}
	p.Expect(r.expectedShards)
	results, err := p.Do(&r.step, r.shards...)
	if err == nil && (r.step.Seen.Lookups != nil || r.step.Seen.Chunks != nil) {
		p.Expect(r.expectedShards) // The step has brought the values of later commitments.
	}
	shardResults, frames := make([]shardResult, len(results)), make([]frame, len(results))
	device.Each(p.dev, len(results), func(k int) {
		checksum := hidden.Of(p.ParticipantOf).(checksummer).Checksum(r.step.Tree, r.shards[k])
		m := newResultMessage(r.job, &r.step, &results[k], &checksum)
		frames[k] = encodeFrame(m.visit)
		shardResults[k] = m.shardResult(frames[k].digest())
	})
	return shardResults, frames, err
}

// recordChallenges records the decisions of a step, and reports whether none of them differs from an earlier decision.
func (p *participant[T]) recordChallenges(seen *shard.SeenOf[T], chunksDigest Digest) bool {
	known := &p.challenges
	common := min(len(known.Betas), len(seen.Betas))
	consistent := setOnce(&known.Lookups, seen.Lookups) &&
		setOnce(&p.chunksDigest, chunksDigest) &&
		setOnce(&known.Zeta, seen.Zeta) &&
		setOnce(&known.Claims, seen.Claims)
	if !consistent {
		return false
	}
	if common > 0 && !reflect.DeepEqual(known.Betas[:common], seen.Betas[:common]) {
		return false
	}
	known.Betas = append(known.Betas, seen.Betas[common:]...)
	return true
}

// setOnce sets a decision that is still zero, and reports whether a value that is not zero equals the decision.
func setOnce[V comparable](known *V, value V) bool {
	var zero V
	if *known == zero {
		*known = value
	}
	return value == zero || reflect.DeepEqual(*known, value)
}
