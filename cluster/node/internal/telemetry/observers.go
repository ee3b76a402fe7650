package telemetry

import (
	"context"
	"log/slog"
	"time"

	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/internal/recording/tracing"
	"rpp-node/cluster/monitor/metrics"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/worker/device"
	"rpp-node/scheduler"
)

// KeyObserver counts the hits, misses and evictions of the node's own key store.
type KeyObserver struct{ tel *Telemetry }

// KeyObserver returns an observer that records in tel.
func (tel *Telemetry) KeyObserver() KeyObserver { return KeyObserver{tel} }

// Hit counts a key that was found in the cache.
func (o KeyObserver) Hit(family string) { o.tel.Metrics.CacheHit(metrics.NodeKeys, family) }

// Miss counts a key that was not found in the cache.
func (o KeyObserver) Miss(family string) { o.tel.Metrics.CacheMiss(metrics.NodeKeys, family) }

// Evicted counts a key that was evicted from the cache.
func (o KeyObserver) Evicted(family string) { o.tel.Metrics.CacheEvicted(metrics.NodeKeys, family) }

// LeaderObserver records the leader's events in metrics, health and traces.
type LeaderObserver struct{ tel *Telemetry }

// LeaderObserver returns an observer that records in tel.
func (tel *Telemetry) LeaderObserver() LeaderObserver { return LeaderObserver{tel} }

// Decided counts and logs what the scheduler has done in one step.
func (o LeaderObserver) Decided(decisions []scheduler.Decision, before, after scheduler.Counters) {
	former := leaseEvents(&before)
	for i, e := range leaseEvents(&after) {
		if grown := e.count - former[i].count; grown > 0 {
			o.tel.Metrics.LeaseEvents(e.name, grown)
		}
	}
	for _, d := range decisions {
		level := slog.LevelInfo
		if routineDecisions[d.Kind] {
			level = slog.LevelDebug
		}
		if log, ctx := o.tel.Self.Log, context.Background(); log.Enabled(ctx, level) {
			fields := []any{"kind", d.Kind, "job", fsm.JobID(d.Job), "device", d.Device, "from", d.From, "reason", d.Reason}
			if d.Other != (scheduler.JobID{}) {
				fields = append(fields, "other_job", fsm.JobID(d.Other))
			}
			log.Log(ctx, level, "scheduler decision", fields...)
		}
	}
}

// routineDecisions are made for every job, or very often under load.
var routineDecisions = map[string]bool{
	"grant": true, "assembled": true, "discard": true, "refuse": true, "move": true, "steal-asked": true, "steal-abandoned": true,
}

// leaseEvents lists the scheduler's counters by their value of the label "event".
func leaseEvents(k *scheduler.Counters) [18]leaseEvent {
	return [...]leaseEvent{
		{"grant", k.Grants}, {"adoption", k.Adoptions}, {"steal", k.Steals}, {"steal-abandoned", k.StealsAbandoned}, {"hedge", k.Hedges},
		{"expiry", k.Expiries}, {"suspicion", k.Suspicions}, {"dispute", k.Disputes}, {"split", k.Splits}, {"join", k.Joins}, {"recall", k.Recalls},
		{"device-quarantined", k.DevicesQuarantined}, {"spec-quarantined", k.SpecsQuarantined},
		{"feed", k.Feeds}, {"feed-failed", k.FailedFeeds}, {"caller-absent", k.AbsentCallers}, {"pause", k.Pauses}, {"preemption", k.Preemptions},
	}
}

type leaseEvent struct {
	name  string
	count uint64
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
	if what == "witness" && j.IsRegistered() { // Traces that break a user's own circuit are a mistake, and no forgery.
		o.tel.Self.Log.Info("the traces of a job break its circuit", "target", "plonky3", "job", j.ID)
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

// Proved counts a proof that a worker has reported.
func (o LeaderObserver) Proved(family string, took time.Duration, bytes int) {
	o.tel.Metrics.ProofReported(o.tel.Self.Now(), family, took, bytes)
}

// Failed counts a failed attempt that a worker has reported.
func (o LeaderObserver) Failed(family string, outcome scheduler.Outcome) {
	o.tel.Metrics.FailureReported(o.tel.Self.Now(), family, outcome.String())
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
