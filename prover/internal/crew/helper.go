package crew

import (
	"time"

	"rpp-node/prover/matrix"
	"rpp-node/prover/shard"
)

// Seat is what one participant has of a proof. It outlasts a conductor: the next one asks for the
// same steps, and finds rows and subtrees made.
type Seat struct {
	Job     *shard.Job
	Part    *shard.Participant
	Journal []Entry

	perShard time.Duration // what it has spent on one shard as a helper, and finds made as a conductor
}

// Accept waits for an invitation, and says that the helper holds these shards already. It returns
// io.EOF if the conductor has gone instead.
func Accept(l *Link, maxWitnessBytes int, held []int) (*Invitation, error) {
	in := &Invitation{}
	if err := l.receive(sizeOf(in.visit)+maxWitnessBytes, in.visit); err != nil {
		return nil, err
	}
	return in, l.send(frameOf((&ready{in.Plan, held}).visit))
}

// Serve answers the conductor until it ends the job.
func (s *Seat) Serve(l *Link, clock *Clock) error {
	var chunks []matrix.Matrix
	values, digest := newCollected(s.Job.Shards()), Digest{}
	for limit := maxRequest(s.Job); ; {
		r := &request{job: s.Job}
		if err := l.receive(limit, r.visit); err != nil || len(r.shards) == 0 {
			return err
		}
		if r.chunks {
			var err error
			if chunks, err = values.complete(l, s.Job, r.missing); err != nil {
				return err
			}
			digest = chunksDigest(values.digests)
		}
		r.step.Seen.Chunks = chunks
		name := nameOf(s.Job, &r.step, digest)
		began := clock.now()
		results, frames, err := s.do(r)
		s.perShard += clock.now().Sub(began) / time.Duration(len(r.shards))
		if err != nil { // the step may have left something behind: the journal says so by one that is nobody's
			s.note(Entry{Name: "refused"})
			return l.fail(err)
		}
		for k, f := range frames {
			i, result := r.shards[k], f.digest()
			s.note(Entry{Name: label(&r.step), Shard: i, Step: name, Result: result})
			if r.step.Kind == shard.Evaluate {
				values.results[i], values.digests[i] = results[k], result
			}
		}
		if err := l.send(frames...); err != nil {
			return err
		}
	}
}

// do computes what is requested.
func (s *Seat) do(r *request) (results []shard.Result, frames []frame, err error) {
	s.Part.Expect(r.expected)
	results, err = s.Part.Do(&r.step, r.shards...)
	for k := range results {
		frames = append(frames, frameOf(answer{s.Job, &results[k]}.visit))
	}
	return results, frames, err
}

// Decline is Serve for a witness that can't be expanded. The conductor finds that too, and ends the
// job; if it asks for a step instead, the link fails.
func Decline(l *Link) error { return l.receive(sizeOf(dismissal), dismissal) }
