package scheduler

import (
	"cmp"
	"slices"
)

// A job that finds no free device may pause a helper, and then gets the helper's device at once. The helper's group is
// delayed until that job ends. mayPauseHelperFor allows a pause mainly if it delays the group less than a recall would
// (helper_cost.go). The jobs that remain queued afterwards claim devices by recalls (helper_claims.go).

// pauseHelpers pauses helpers for the jobs of each flow, for as long as it can.
func (p *groups) pauseHelpers(helpers []*lease) {
	for _, j := range p.waitingJobs() {
		f := j.queuePosition.flow
		if j == p.recruiter.job || f.jobs.len() <= p.finishingSoonCount(j) {
			continue
		}
		for p.tryPauseHelper(j, helpers) && f.jobs.len() > 0 {
			j = f.jobs.first()
		}
	}
}

// tryPauseHelper pauses a helper and grants its device to the job, and reports whether it has done so. A pause delays
// the whole group, so it prefers a group that already has a paused helper, and then the smallest group. Ties go to the
// faster device, and then to the helper that has been paused least.
func (p *groups) tryPauseHelper(j *job, helpers []*lease) bool {
	if j.blame.mustRunAlone || j.checks.proofsWanted > 1 {
		return false
	}
	var best *lease
	bestDelayed := 0
	for _, h := range helpers {
		if h.isCancelled() || h.job == j {
			continue
		}
		if !p.s.preemption.mayPauseHelperFor(h, j) || !p.wouldTakeDevice(j, h.device) {
			continue
		}
		awaitsWorker := p.s.deferForEarlierWorker(j, h.device)
		if awaitsWorker {
			continue
		}
		newlyDelayed := len(h.job.groupState.helpers)
		if slices.ContainsFunc(h.job.groupState.helpers, func(l *lease) bool { return l.device.preemptor() != nil }) {
			newlyDelayed = 0 // The group is waiting for a paused helper anyway.
		}
		better := best == nil || cmp.Or(
			newlyDelayed-bestDelayed,
			cmp.Compare(h.device.predictRunTime(j), best.device.predictRunTime(j)),
			cmp.Compare(h.pausedFor, best.pausedFor),
		) < 0
		if better {
			best, bestDelayed = h, newlyDelayed
		}
	}
	if best == nil {
		return false
	}
	p.s.preemption.pauseFor(j, best)
	p.s.dequeue(j)
	return true
}
