package shard

import "rpp-node/prover/field"

// InProcess is a Runner whose participants share one process and one device. With n participants, shard i (a range of
// the committed rows) goes to participant i mod n. They run one after the other, each on all of the device's threads.
type InProcess[T field.Element] struct{ participants []ParticipantOf[T] }

// NewInProcess returns a runner over one or more participants of the same job.
func NewInProcess[T field.Element](participants ...ParticipantOf[T]) *InProcess[T] {
	return &InProcess[T]{participants}
}

// RunStep implements Runner.
func (l *InProcess[T]) RunStep(s *StepOf[T]) ([]ResultOf[T], error) {
	out := make([]ResultOf[T], l.participants[0].Job().Shards())
	for i, p := range l.participants[:min(len(l.participants), len(out))] {
		var shards []int
		for shard := i; shard < len(out); shard += len(l.participants) {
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

// Ran returns the number of shards that all participants together have run, by kind of step.
func (l *InProcess[T]) Ran() map[Kind]int {
	sum := map[Kind]int{}
	for _, p := range l.participants {
		for k, n := range p.Ran() {
			sum[k] += n
		}
	}
	return sum
}

// Release frees the participants' buffers. Call it when the proof is complete.
func (l *InProcess[T]) Release() {
	for _, p := range l.participants {
		p.Release()
	}
}
