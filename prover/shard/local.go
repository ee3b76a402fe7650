package shard

import (
	"rpp-node/prover/device"
	"rpp-node/prover/matrix"
)

// Local is the Runner of one process: participants that share its device. Tasks run one
// after the other, each on all of the device's workers.
type Local struct{ parts []*Participant }

// NewLocal prepares a job on count participants, at least one. With more than one, shards
// go round, and what one participant needs of another's shard it makes again. With one,
// consume lets it use up the traces (Part.Consume).
func NewLocal(j *Job, traces []matrix.Matrix, dev device.Device, count int, consume bool) *Local {
	part := Part{Alone: count <= 1, Consume: consume && count <= 1}
	parts := make([]*Participant, max(1, count))
	for i := range parts {
		parts[i] = NewParticipant(j, traces, dev, part)
	}
	return LocalOf(parts...)
}

// LocalOf runs steps on participants of one job, at least one.
func LocalOf(parts ...*Participant) *Local { return &Local{parts} }

// Conductor is the participant on whose device the crown is made.
func (l *Local) Conductor() *Participant { return l.parts[0] }

// RunStep implements Runner.
func (l *Local) RunStep(s *Step) ([]Result, error) {
	out := make([]Result, l.Conductor().job.Shards())
	for i, p := range l.parts[:min(len(l.parts), len(out))] {
		var shards []int
		for shard := i; shard < len(out); shard += len(l.parts) {
			shards = append(shards, shard)
		}
		results, err := p.Do(s, shards...)
		if err != nil {
			return nil, err
		}
		for k, shard := range shards {
			out[shard] = results[k]
		}
	}
	return out, nil
}

// Ran is how many tasks of each kind have run, over all participants.
func (l *Local) Ran() map[Kind]int {
	sum := map[Kind]int{}
	for _, p := range l.parts {
		for k, n := range p.ran {
			sum[k] += n
		}
	}
	return sum
}

// Release gives the participants' buffers back, once the proof is made.
func (l *Local) Release() {
	for _, p := range l.parts {
		p.Release()
	}
}
