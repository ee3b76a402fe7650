package shard

// reportProgress is called when some shards of a request begin, after those that are done. It informs Job.Progress if the
// request is a whole step.
func (p *participant[T]) reportProgress(done, begun, requested int) {
	if report := p.job.Progress; report != nil && requested == p.job.Shards() {
		report(float64(done)/float64(requested), float64(begun)/float64(requested))
	}
}
