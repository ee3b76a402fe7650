package shard

// reportProgress calls Job.Progress if the request covers all shards of the job. Of the requested shards, done are
// finished, and begun are finished or about to start.
func (p *participant[T]) reportProgress(done, begun, requested int) {
	if report := p.job.Progress; report != nil && requested == p.job.Shards() {
		report(float64(done)/float64(requested), float64(begun)/float64(requested))
	}
}
