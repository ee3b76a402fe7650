package leaderstate

import (
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/timeline"
	"rpp-node/scheduler"
)

// notePause begins a pause in the timeline of the job that is paused for a lease. It does nothing if the lease is no
// guest, or if it has done so before.
func (t *Term) notePause(f scheduler.Fence) {
	preemptor := t.tracked[f]
	if preemptor == nil || preemptor.pause != nil {
		return
	}
	hostFence, paused := t.scheduler.PausedFor(f)
	host := t.tracked[hostFence]
	if !paused || host == nil {
		return
	}
	preemptor.pause = &rppv1.Span{
		Kind: timeline.Pause, Device: string(host.device), Reason: "paused for " + scheduler.OtherJob, OtherJob: OtherJob(scheduler.JobID(preemptor.job)),
	}
	host.pause = preemptor.pause
	t.record(host.job, preemptor.pause, t.cfg.Now())
}

// endPause ends the pause in which a lease is the guest or the paused part, if there is one.
func (t *Term) endPause(f scheduler.Fence) {
	if p := t.tracked[f]; p != nil {
		timeline.End(p.pause, t.cfg.Now(), "ended")
	}
}
