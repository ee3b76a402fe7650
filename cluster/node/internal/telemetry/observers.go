package telemetry

import (
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/leaderstate"
	"rpp-node/cluster/internal/tracing"
	"rpp-node/cluster/worker/device"
	"rpp-node/scheduler"
)

// KeyObserver counts the hits, misses and evictions of the key cache.
type KeyObserver struct{ tel *Telemetry }

// KeyObserver returns an observer that records in tel.
func (tel *Telemetry) KeyObserver() KeyObserver { return KeyObserver{tel} }

// Hit counts a key that was found in the cache.
func (o KeyObserver) Hit(family string) { o.tel.Metrics.CacheHit(family) }

// Miss counts a key that was not found in the cache.
func (o KeyObserver) Miss(family string) { o.tel.Metrics.CacheMiss(family) }

// Evicted counts a key that was evicted from the cache.
func (o KeyObserver) Evicted(family string) { o.tel.Metrics.CacheEvicted(family) }

// LeaderObserver records the leader's events in metrics, health and traces.
type LeaderObserver struct{ tel *Telemetry }

// LeaderObserver returns an observer that records in tel.
func (tel *Telemetry) LeaderObserver() LeaderObserver { return LeaderObserver{tel} }

// Part counts a part of a job that failed because of an invalid witness.
func (o LeaderObserver) Part(p leaderstate.Part) {
	if p.Outcome == scheduler.InvalidWitness {
		o.tel.Tracker.WitnessRejected(p.Family)
	}
}

// Refused counts and logs data that the cluster has rejected. j is nil if the job is unknown.
func (o LeaderObserver) Refused(what string, j *fsm.Job) {
	const why = "rejected by the cluster"
	if j == nil {
		o.tel.Refused(what, "", why)
		return
	}
	if what == "child" {
		o.tel.Metrics.VerifiersDisagreed()
		o.tel.Self.Log.Error("a node of an aggregation refused a proof that the voters had verified", "target", "plonky3", "job", j.ID)
		return
	}
	if what == "witness" {
		what = WitnessTamper(j.Family, nil) // its VRF proofs were valid when it was submitted
	}
	o.tel.Refused(what, j.Family, why, "job", j.ID, "epoch", j.Epoch)
}

// Span records a span of a job's trace that ends now.
func (o LeaderObserver) Span(job fsm.JobID, what leaderstate.Span, from time.Time, details ...string) {
	o.tel.Traces.Record(tracing.Span{
		Job: job, Name: string(what), From: from, To: o.tel.Self.Now(), Whole: what == leaderstate.SpanJob, Attributes: details,
	})
}

// Granted records how long a job waited for its lease.
func (o LeaderObserver) Granted(class string, waited time.Duration) {
	o.tel.Metrics.Granted(class, waited)
}

// TraceProof records a proof that a device has made, and its stages.
func (tel *Telemetry) TraceProof(job [32]byte, name string, from, to time.Time, stages []device.StageUsage) {
	if tel.Traces == nil {
		return
	}
	s := tracing.Span{Job: job, Name: "prove", From: from, To: to, Attributes: []string{"device", name}}
	for _, x := range stages {
		s.Steps = append(s.Steps, tracing.Step{Name: x.Name, Took: x.Wall})
	}
	tel.Traces.Record(s)
}
