package crew

import (
	"rpp-node/prover/matrix"
	"rpp-node/prover/shard"
)

// Accept waits for an invitation. It returns io.EOF if the conductor has gone instead.
func Accept(l *Link, maxWitnessBytes int) (*Invitation, error) {
	in := &Invitation{}
	return in, l.receive(sizeOf(in.visit)+maxWitnessBytes, in.visit)
}

// Serve answers the conductor until it ends the job.
func Serve(l *Link, j *shard.Job, p *shard.Participant) error {
	var chunks []matrix.Matrix
	for limit := maxRequest(j); ; {
		r := &request{job: j}
		if err := l.receive(limit, r.visit); err != nil || len(r.shards) == 0 {
			return err
		}
		if chunks == nil {
			chunks = r.step.Seen.Chunks
		}
		r.step.Seen.Chunks = chunks
		results, err := p.Do(&r.step, r.shards...)
		if err != nil {
			return l.fail(err)
		}
		if err := l.send(answer{j, results}.visit); err != nil {
			return err
		}
	}
}

// Decline is Serve for a witness that can't be expanded. The conductor finds that too, and ends the
// job; if it asks for a step instead, the link fails.
func Decline(l *Link) error { return l.receive(sizeOf(dismissal), dismissal) }
