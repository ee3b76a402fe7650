package shard

// reportProgress tells Job.Progress how far a step of the proof has got. The arguments count shards (ranges of rows):
// requested is how many this participant was asked to compute, done is how many of them are finished, and begun also
// includes those that are about to start. It reports nothing unless the participant computes all shards of the job.
func (p *participant[T]) reportProgress(done, begun, requested int) {
	if report := p.job.Progress; report != nil && requested == p.job.Shards() {
		report(float64(done)/float64(requested), float64(begun)/float64(requested))
	}
}
