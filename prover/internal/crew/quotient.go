package crew

import (
	"fmt"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/prover/matrix"
	"rpp-node/prover/shard"
)

// The chunks of the quotient are the one large part of a step, and the answers to Evaluate in another
// order. So the conductor passes these answers on as they came, each to all but its maker.

// chunksDigest names the chunks by the answers' digests.
func chunksDigest(answers []Digest) Digest {
	var all []byte
	for i := range answers {
		all = append(all, answers[i][:]...)
	}
	return blake3.Sum256(all)
}

// relayed is the conductor's record of these answers, by shard.
type relayed struct {
	digests []Digest
	frames  []frame
	by      []*member
}

func newRelayed(shards int) *relayed {
	return &relayed{make([]Digest, shards), make([]frame, shards), make([]*member, shards)}
}

// missing lists the shards that a member has not evaluated, and their answers.
func (q *relayed) missing(m *member) (shards []int, frames []frame) {
	for i, by := range q.by {
		if by != m {
			shards, frames = append(shards, i), append(frames, q.frames[i])
		}
	}
	return shards, frames
}

// collected is a helper's, by shard. A digest is zero while there is no answer.
type collected struct {
	digests []Digest
	results []shard.Result
}

func newCollected(shards int) collected {
	return collected{make([]Digest, shards), make([]shard.Result, shards)}
}

// complete receives the answers for the missing shards, and returns the chunks that are cut.
func (q collected) complete(l *Link, j *shard.Job, missing []int) ([]matrix.Matrix, error) {
	for _, i := range missing {
		q.results[i] = blank(j, &shard.Step{Kind: shard.Evaluate}, i)
		f, err := l.receiveAnswer(answer{j, &q.results[i]})
		if err != nil {
			return nil, err
		}
		q.digests[i] = f.digest()
	}
	if i := slices.Index(q.digests, Digest{}); i >= 0 {
		return nil, l.fail(fmt.Errorf("%w: the quotient lacks shard %d", ErrFrame, i))
	}
	return j.Chunks(q.results), nil
}
