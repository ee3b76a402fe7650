package leaderstate

import (
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/recording/timeline"
	"rpp-node/scheduler"
)

// A device can pause its running part (its work under one lease) to run a more urgent part, the preemptor. The
// scheduler decides that. This file only records the pause as a span in the timeline of the paused job. Both parts
// point to the span, so that the end of either lease ends it. A fence is the ID of a lease.

// beginPause begins the span of the pause that the lease f causes. It does nothing if f is not a preemptor, or already
// has a pause span.
func (t *Term) beginPause(f scheduler.Fence) {
	preemptor := t.parts[f]
	if preemptor == nil || preemptor.pauseSpan != nil {
		return
	}
	pausedFence, paused := t.scheduler.PausedFor(f)
	pausedPart := t.parts[pausedFence]
	if !paused || pausedPart == nil {
		return
	}
	// The preemptor may belong to another tenant, so the reason says only "another job". The API replaces those words
	// with the ID in the field OtherJob if the reader may see that job.
	preemptor.pauseSpan = &rppv1.Span{
		Kind: timeline.Pause, Device: string(pausedPart.device), Reason: "paused for " + scheduler.OtherJob, OtherJob: OtherJob(scheduler.JobID(preemptor.job)),
	}
	pausedPart.pauseSpan = preemptor.pauseSpan
	t.addSpan(pausedPart.job, preemptor.pauseSpan, t.cfg.Now())
}

// endPause ends the span of the pause, if any, in which the lease f is the preemptor or the paused part.
func (t *Term) endPause(f scheduler.Fence) {
	if p := t.parts[f]; p != nil {
		timeline.End(p.pauseSpan, t.cfg.Now(), "ended")
	}
}
