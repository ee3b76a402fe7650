package split

import (
	"fmt"
	"reflect"
	"time"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// ParticipantState holds what one device knows about a split proof. The zero value is empty, and Load fills it. It is
// not safe for concurrent use.
//
// Each participant computes some shards (ranges of the committed rows), one step at a time. One of them, the
// coordinator, requests the steps and combines the results, and the others are helpers (helper.go).
//
// The state is separate from these roles so that it survives the loss of the coordinator. The next coordinator learns
// what each participant holds (ready.go), and need not start from nothing (takeover.go): the rows and Merkle subtrees
// are reused, and a commitment is skipped if someone has kept its results.
type ParticipantState struct {
	Job         *shard.Job
	Participant Participant
	Journal     []Entry // the results that it has computed or, as the coordinator, received

	capacity int  // how many blocks (runs of shards whose rows are extended together) fit in its memory; 0 is unlimited
	frugal   bool // it recomputes rows instead of storing them, so it has the memory for all shards' trees and codewords
	// timePerShard is its time as a helper for one shard, summed over the steps so far. After a takeover, it estimates
	// the cost of moving a shard.
	timePerShard time.Duration
	// longestRequest is its longest time as a helper for one request. It sets how long a coordinator that takes over
	// waits for the participants' answers.
	longestRequest time.Duration

	crowns crowns // the tops of the finished Merkle trees, which are the results of their commitments (crowns.go)
	// recency has, by shard, how far the proof had come when this participant last worked on the shard, or 0 if it
	// never has. After a takeover, a shard goes to the participant with the highest value (updateRecency).
	recency []int
}

// Participant computes a device's shards. It wraps a shard.ParticipantOf and hides its element type, which Load chooses
// at run time. serve runs it as a helper (see Serve), and coordinate runs it as the coordinator and returns the proof.
type Participant interface {
	shard.TraceHolder
	Made() shard.Work
	ExtendTrace(table int, shards []int)

	serve(s *ParticipantState, l, relay *Link, clock *optionalClock) error
	coordinate(c *Coordinator, k *stark.Key, w *stark.Witness, o stark.Options) ([]byte, error)
}

// Load gives an empty state its job and traces, and the device that computes on them. part has the participant's
// options, such as its limit on memory.
func (s *ParticipantState) Load(j *shard.Job, traces []matrix.Matrix, dev device.Device, part shard.Part) {
	s.Job = j
	s.capacity = part.Blocks
	s.frugal = part.Mode == shard.SharedFrugal
	s.crowns = nil
	s.recency = make([]int, j.Shards())
	if j.Sys.Ext.Wide() {
		s.Participant = &participant[field.EWide]{ParticipantOf: shard.NewParticipantOf[field.EWide](j, traces, dev, part), dev: dev}
	} else {
		s.Participant = &participant[field.E]{ParticipantOf: shard.NewParticipantOf[field.E](j, traces, dev, part), dev: dev}
	}
}

// ExtendTrace extends one table for some shards before the proof has begun (see shard.ParticipantOf). The time counts
// toward the participant's time for a shard, so that a coordinator does not underestimate the cost of moving one.
func (s *ParticipantState) ExtendTrace(table int, shards []int, clock *Clock) {
	timer := (*optionalClock)(clock)
	began := timer.now()
	s.Participant.ExtendTrace(table, shards)
	s.timePerShard += timer.now().Sub(began)
}

// participant implements Participant for the element type T.
//
// It caches data that depends on the proof's challenges. If a faulty coordinator changed a challenge between two steps,
// the participant would answer from stale data, and be blamed for the wrong result. It therefore remembers the
// challenges, and refuses a step that contradicts them.
type participant[T field.Element] struct {
	shard.ParticipantOf[T]
	dev          device.Device
	challenges   shard.SeenOf[T]
	chunksDigest Digest // identifies the chunks of the quotient polynomial (chunks.go); zero before they exist
}

var errChallengeChanged = fmt.Errorf("%w: a step contradicts the challenges of an earlier step", stark.ErrResult)

// runRequest computes the request's step for r.shards. For each shard, it returns the result and the frame (the message
// on the link) that encodes it.
//
// r.expectedShards announces the shards that later requests will probably name. Their rows are extended first and
// together, because that takes one interpolation instead of one for each request.
func (p *participant[T]) runRequest(r *request[T]) ([]shardResult, []frame, error) {
	consistent := p.recordChallenges(&r.step.Seen, r.chunksDigest)
	if !consistent {
		return nil, nil, errChallengeChanged
	}
	p.Expect(r.expectedShards)
	results, err := p.Do(&r.step, r.shards...)
	if err == nil && (r.step.Seen.Lookups != nil || r.step.Seen.Chunks != nil) {
		// The lookup challenges or the quotient's chunks determine the values of a later commitment, so its rows can now
		// be extended in advance too.
		p.Expect(r.expectedShards)
	}
	shardResults, frames := make([]shardResult, len(results)), make([]frame, len(results))
	device.Each(p.dev, len(results), func(k int) {
		checksum := p.Checksum(r.step.Tree, r.shards[k])
		m := newResultMessage(r.job, &r.step, &results[k], &checksum)
		frames[k] = encodeFrame(m.visit)
		shardResults[k] = m.shardResult(frames[k].digest())
	})
	return shardResults, frames, err
}

// recordChallenges records a step's lookup challenges, chunks, opening point, claims and folding challenges. It reports
// whether they agree with those of the earlier steps.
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
	// The folding challenges (Betas) grow by one in each FRI round, so one list must be a prefix of the other.
	if common > 0 && !reflect.DeepEqual(known.Betas[:common], seen.Betas[:common]) {
		return false
	}
	known.Betas = append(known.Betas, seen.Betas[common:]...)
	return true
}

// setOnce stores value in *known if *known is still zero. It reports whether value is zero (absent) or deeply equals
// *known.
func setOnce[V comparable](known *V, value V) bool {
	var zero V
	if *known == zero {
		*known = value
	}
	return value == zero || reflect.DeepEqual(*known, value)
}
