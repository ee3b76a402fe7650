package telemetry

import (
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/leaderstate"
	"rpp-node/cluster/internal/tracing"
	"rpp-node/cluster/worker/device"
	"rpp-node/scheduler"
)

// KeyObserver counts hits and misses of keys.
type KeyObserver struct{ tel *Telemetry }

// KeyObserver returns an observer that records in tel.
func (tel *Telemetry) KeyObserver() KeyObserver { return KeyObserver{tel} }

func (o KeyObserver) Hit(family string) { o.tel.Metrics.CacheHit(family) }

func (o KeyObserver) Miss(family string) { o.tel.Metrics.CacheMiss(family) }

func (o KeyObserver) Evicted(family string) { o.tel.Metrics.CacheEvicted(family) }

// LeaderObserver counts witnesses that were found wrong.
type LeaderObserver struct{ tel *Telemetry }

// LeaderObserver returns an observer that records in tel.
func (tel *Telemetry) LeaderObserver() LeaderObserver { return LeaderObserver{tel} }

func (o LeaderObserver) Part(p leaderstate.Part) {
	if p.Outcome == scheduler.InvalidWitness {
		o.tel.Tracker.WitnessRejected(p.Family)
	}
}

func (o LeaderObserver) Refused(what string, j *fsm.Job) {
	const why = "the cluster's verdict"
	if j == nil {
		o.tel.Refused(what, "", why)
		return
	}
	if what == "witness" {
		what = WitnessTamper(j.Family, nil) // its VRF proofs were in order when it was submitted
	}
	o.tel.Refused(what, j.Family, why, "job", j.ID, "epoch", j.Epoch)
}

func (o LeaderObserver) Span(job fsm.JobID, what leaderstate.Span, from time.Time, details ...string) {
	o.tel.Traces.Record(tracing.Span{
		Job: job, Name: string(what), From: from, To: o.tel.Self.Now(), Whole: what == leaderstate.SpanJob, Attributes: details,
	})
}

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
