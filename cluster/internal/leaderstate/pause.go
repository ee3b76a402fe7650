package leaderstate

import (
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/timeline"
	"rpp-node/scheduler"
)

// beginPause begins a pause in the timeline of the job that is paused for a lease. It does nothing if the lease is no
// guest, or if it has done so before.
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
	preemptor.pauseSpan = &rppv1.Span{
		Kind: timeline.Pause, Device: string(pausedPart.device), Reason: "paused for " + scheduler.OtherJob, OtherJob: OtherJob(scheduler.JobID(preemptor.job)),
	}
	pausedPart.pauseSpan = preemptor.pauseSpan
	t.addSpan(pausedPart.job, preemptor.pauseSpan, t.cfg.Now())
}

// endPause ends the pause in which a lease is the guest or the paused part, if there is one.
func (t *Term) endPause(f scheduler.Fence) {
	if p := t.parts[f]; p != nil {
		timeline.End(p.pauseSpan, t.cfg.Now(), "ended")
	}
}
