package crew

import (
	"fmt"

	"github.com/zeebo/blake3"

	"rpp-node/prover/matrix"
	"rpp-node/prover/shard"
)

// The chunks of the quotient are the one large part of a step, and the answers to Evaluate in another
// order. So the conductor passes these answers on as they came, each to all but its maker.

// evaluation is the answer to Evaluate for one shard.
type evaluation struct {
	frame  frame        // at the conductor
	by     *member      // likewise
	result shard.Result // at a helper
	digest Digest       // zero while there is none
}

// quotient is these answers, by shard; nil if no table is cut.
type quotient []evaluation

// digest names the chunks.
func (q quotient) digest() Digest {
	var all []byte
	for i := range q {
		all = append(all, q[i].digest[:]...)
	}
	return blake3.Sum256(all)
}

// missing lists the shards that a member has not evaluated, and their answers.
func (q quotient) missing(m *member) (shards []int, frames []frame) {
	for i := range q {
		if q[i].by != m {
			shards, frames = append(shards, i), append(frames, q[i].frame)
		}
	}
	return shards, frames
}

// complete receives the answers for the missing shards, and returns the chunks that are cut.
func (q quotient) complete(l *Link, j *shard.Job, missing []int) ([]matrix.Matrix, error) {
	for _, i := range missing {
		q[i].result = blank(j, &shard.Step{Kind: shard.Evaluate}, i)
		f, err := l.receiveAnswer(answer{j, &q[i].result})
		if err != nil {
			return nil, err
		}
		q[i].digest = f.digest()
	}
	var results []shard.Result
	for i := range q {
		if q[i].digest == (Digest{}) {
			return nil, l.fail(fmt.Errorf("%w: the quotient lacks shard %d", ErrFrame, i))
		}
		results = append(results, q[i].result)
	}
	return j.Chunks(results), nil
}
