package split

import (
	"time"

	"rpp-node/prover/matrix"
	"rpp-node/prover/shard"
)

// Accept waits for an invitation, and answers with what the seat already holds. capacity, which may be nil,
// returns the seat's shard.Part.Blocks under a plan. Accept returns io.EOF if the coordinator has closed the stream.
func (s *ParticipantState) Accept(l *Link, maxWitnessBytes int, capacity func(shard.Plan) int) (*Invitation, error) {
	in := &Invitation{}
	if err := l.receive(sizeOf(in.visit)+maxWitnessBytes, in.visit); err != nil {
		return nil, err
	}
	var m ready
	if s.Job != nil && s.Job.Plan == in.Plan {
		m = s.ready()
	} else if capacity != nil {
		m.capacity = capacity(in.Plan)
	}
	m.confirms = true
	return in, l.send(frameOf(m.message(in.Plan)))
}

// Serve answers the coordinator until it ends the job. relay is nil if the group has none.
func (s *ParticipantState) Serve(l, relay *Link, clock *Clock) error {
	return s.Part.serve(s, l, relay, (*optionalClock)(clock))
}

func (p *participant[T]) serve(s *ParticipantState, l, relay *Link, clock *optionalClock) error {
	var (
		chunks       []matrix.Matrix
		chunksDigest Digest        // of the chunks
		recordedCPU  time.Duration // the CPU time that the journal has accounted for
	)
	for limit := maxRequest(s.Job); ; {
		r := &request[T]{job: s.Job}
		if err := l.receive(limit, r.visit); err != nil || r.isNotice() && len(r.crowns) == 0 {
			return err
		}
		s.crowns.add(r.crowns...)
		p.cacheKeyCrown(s.Job, r.crowns)
		if r.isNotice() {
			continue
		}
		if r.delivery != alreadySent {
			var err error
			if chunks, err = receiveChunks(map[delivery]*Link{following: l, relayed: relay}[r.delivery], s.Job, p.dev.For, r.chunksDigest); err != nil {
				return l.fail(err)
			}
			chunksDigest = r.chunksDigest
		}
		if r.delivery == following && relay != nil { // A helper that joins later may make the relay bring a second copy.
			_ = relay.Stream.Close() // The relay is of no further use.
		}
		if r.chunksDigest == chunksDigest {
			r.step.Seen.Chunks = chunks
		}
		stepID := stepDigest(s.Job, &r.step, r.chunksDigest)
		began := clock.now()
		replies, frames, err := p.runRequest(r)
		took := clock.now().Sub(began)
		s.longestRequest = max(s.longestRequest, took)
		if err != nil { // The failed step may have changed the seat, so the journal gets an entry that matches no step.
			s.record(Entry{Name: "refused"})
			return l.fail(err)
		}
		if len(r.shards) == 0 {
			s.noteWork(r.step.Kind, r.expected)
			frames = []frame{frameOf(acknowledgement)}
		} else if r.step.Kind != shard.Confirm {
			s.noteWork(r.step.Kind, r.shards)
			s.timePerShard += took / time.Duration(len(r.shards))
		}
		for k, answered := range replies {
			cpu := clock.cpu() - recordedCPU
			recordedCPU += cpu
			s.record(Entry{Name: stepLabel(r.step.Kind, r.step.Tree), Shard: r.shards[k], Step: stepID, Result: answered.digest, CPU: cpu})
		}
		if err := l.send(frames...); err != nil {
			return err
		}
	}
}

// Decline replaces Serve if no traces can be generated from the witness. The coordinator should get the same error
// and end the job. If it requests a step instead, the link fails.
func Decline(l *Link) error { return l.receive(sizeOf(dismissal), dismissal) }
