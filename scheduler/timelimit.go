package scheduler

import (
	"cmp"
	"fmt"
	"time"
)

// A hung proof must not keep a device for ever, but a slow proof that still advances should be allowed to finish. Each
// attempt therefore has two limits: one on its time without progress, and one on its total time.
//
// For example, with the default Config, a built-in circuit that is predicted to take 30 seconds may run for 20 times as
// long, 10 minutes, without progress. If it completes a tenth of its work after 7 minutes, it may run until minute 17.
// No progress takes it beyond the operator's total limit of one hour. That limit depends on the circuit:
//
//	a built-in circuit                          Config.TimeLimitMax
//	a tenant's own circuit (job.isRegistered)   Config.CircuitTimeLimit, or none with Config.LongCircuits
//
// The worker enforces the limits, and its report of a timeout leads to handleTimeLimit. In case the worker fails to,
// the leader tracks the same limits in each lease, its record of one device's work for a job (a part). Heartbeats
// extend the lease's limit (extendIfAdvanced), and a part that runs well beyond it is cancelled (cancelOverdue).

// milestones is the number of equal fractions into which the work on a proof, or on its proving key, is divided. Each
// completed fraction restarts the time limit. A worker reports its own progress, so this bounds how often a dishonest
// worker can extend its limit.
const milestones = 10

// milestoneOf returns the number of milestones that the work has reached.
func milestoneOf(w Work) int { return int(min(w.Done, 1) * milestones) }

// attemptLimit is the time limit of a lease. timeLimit begins at stallLimit, and progress moves it towards totalLimit.
type attemptLimit struct {
	timeLimit    time.Duration // the running time at which the attempt ends, unless it advances first
	stallLimit   time.Duration // the longest time without progress
	totalLimit   time.Duration // the operator's limit, which no progress extends
	milestone    int           // the number of milestones that the proof has reached
	keyMilestone int           // the same for its key
	seenRunning  bool          // a heartbeat has shown the part as running
}

// initialLimit returns the limit with which an attempt at the job begins on the device.
func (s *Scheduler) initialLimit(j *job, d *device) attemptLimit {
	total := s.config.TimeLimitMax
	switch {
	case j.isRegistered() && s.config.LongCircuits:
		total = durationMax
	case j.isRegistered():
		total = s.config.circuitTimeLimit()
	}
	limit := s.timeLimit(j, d)
	return attemptLimit{timeLimit: limit, stallLimit: limit, totalLimit: total}
}

// restartLimit extends the time limit to ran + stallLimit, but not beyond totalLimit. ran is the running time so far.
func (a *attemptLimit) restartLimit(ran time.Duration) {
	restarted := min(ran, durationMax) + a.stallLimit
	a.timeLimit = min(max(a.timeLimit, restarted), a.totalLimit)
}

// extendIfAdvanced extends the time limit of a running part if its heartbeat shows a new milestone. The coordinator of
// a split proof reports the work of its whole group, so its progress also counts for its helpers.
func (l *lease) extendIfAdvanced(state DeviceState, now time.Time) {
	// A new leader cannot know when an adopted part (one that was granted earlier) last advanced, so it restarts the
	// limit once. The worker knows, and applies the limit itself.
	if l.adopted && !l.seenRunning {
		l.restartLimit(state.RunningFor)
	}
	l.seenRunning = true
	key, proof := milestoneOf(state.Key), milestoneOf(state.Work)
	keyAdvanced := key > l.keyMilestone
	// A helper's progress on the proof comes from the coordinator, below, and not from its own report.
	advanced := keyAdvanced || (!l.isHelper() && proof > l.milestone)
	if !advanced {
		return
	}
	l.keyMilestone, l.milestone = max(l.keyMilestone, key), max(l.milestone, proof)
	l.restartLimit(state.RunningFor)
	if !l.isCoordinator() {
		return
	}
	for _, helper := range l.groupLeases()[1:] {
		if helper.isRunning() {
			helper.restartLimit(helper.runTime(now))
		}
	}
}

// timeLimit returns the stallLimit of a new attempt: how long the job may run on the device without progress. A job that
// has timed out before gets the operator's whole limit, because its device may only have been slow.
func (s *Scheduler) timeLimit(j *job, d *device) time.Duration {
	predicted := float64(d.predictRunTime(j))
	if !j.isRegistered() {
		if j.blame.timedOut {
			return s.config.TimeLimitMax
		}
		return min(s.config.timeLimitFor(predicted), s.config.TimeLimitMax)
	}
	// All tenants' circuits share one measured rate, so other circuits can make the prediction too short for this one.
	// The job therefore gets at least the limit for its work at the default rate of one thread, within the
	// operator's limit.
	nanosAtDefaultRate := float64(j.Cells) / s.config.RateDefault * 1e9
	limit := s.config.timeLimitFor(max(predicted, nanosAtDefaultRate))
	limit += j.valuesDownloadTime() // A running member of a group may wait for the download of another member.
	if j.blame.timedOut {
		limit = max(limit, s.config.circuitTimeLimit())
	}
	if s.config.LongCircuits {
		return limit
	}
	return min(limit, s.config.circuitTimeLimit())
}

// valuesDownloadTime is a cautious prediction of how long a worker downloads the job's preprocessed values.
func (j *job) valuesDownloadTime() time.Duration {
	if j.ValuesBytes == 0 {
		return 0
	}
	return clampDuration(float64(j.ValuesBytes) / feedRateMin * 1e9)
}

// timeLimitWithDownload is the time limit by the leader's clock, which already runs while the worker downloads the values.
func (l *lease) timeLimitWithDownload() time.Duration {
	return l.timeLimit + l.job.valuesDownloadTime()
}

// timeLimitFor is the time limit for a prediction in nanoseconds, before any maximum applies.
func (c *Config) timeLimitFor(predicted float64) time.Duration {
	return max(clampDuration(predicted*c.TimeLimitFactor), c.TimeLimitMin)
}

// circuitTimeLimit returns the operator's time limit for a tenant's own circuit.
func (c Config) circuitTimeLimit() time.Duration { return cmp.Or(c.CircuitTimeLimit, c.TimeLimitMax) }

// exceedsLongestLimit reports whether the job is predicted to need more than the longest time limit on the device. Such
// a device does not get the whole job if a trusted device is fast enough (hasMoreCapableDevice).
func (s *Scheduler) exceedsLongestLimit(d *device, j *job) bool {
	run := d.predictRunTime(j)
	lowerOperatorLimit := min(s.config.TimeLimitMax, s.config.circuitTimeLimit())
	return run > lowerOperatorLimit && run > s.timeLimit(j, d)
}

// cancelOverdue ends a part that has exceeded its time limit although its worker should have stopped it. A
// job whose split proof is overdue makes its next attempt on a single device, if one can prove it.
func (p *blame) cancelOverdue(l *lease) {
	p.s.cancelLease(l, "the job exceeded its time limit")
	if l.isSplit() {
		l.job.groupState.disableSplitting()
		l.job.blame.noteTimeout()
		if l.isCoordinator() {
			p.s.groups.requeueFailedAttempt(l, "the coordinator exceeded its time limit")
		}
		return
	}
	p.handleTimeLimit(l, "the worker did not stop the job")
}

// handleTimeLimit decides what happens to a job whose attempt has ended at its time limit.
//
// A job of a built-in circuit is suspected of hanging, and is handled like one that has crashed.
//
// A tenant's circuit is more likely just too much work for the device. Each attempt is expensive, so the job is retried
// only if more time or another worker could help. Otherwise it fails, unless another attempt is still under way. It is
// not quarantined, so that it can be submitted again with a higher limit.
func (p *blame) handleTimeLimit(l *lease, reportedReason string) {
	j, d := l.job, l.device
	if !j.isRegistered() {
		j.blame.noteTimeout()
		p.handleCrashOrTimeout(j, d, TimeLimit, reportedReason)
		return
	}
	reason := fmt.Sprintf("%s on %s", TimeLimit, d.id)
	if reportedReason != "" {
		reason += ": " + truncateReason(reportedReason)
	}
	p.s.recordDecision(Decision{Kind: "lost", Job: j.ID, Device: d.id, Fence: l.fence, Reason: reason})
	p.countFailure(j, d)
	// After an election, other workers may have yet to join.
	otherWorkerPossible := p.s.hasUntriedWorker(j) || p.s.now.Before(p.s.joinGraceUntil)
	otherWorkerMayHelp := otherWorkerPossible && !j.blame.timedOut // Only the first timeout earns another worker.
	moreTimeMayHelp := l.stallLimit < p.s.config.circuitTimeLimit() && l.timeLimit < l.totalLimit
	hasOtherLease := len(j.leases) > 0
	mayStillSucceed := moreTimeMayHelp || otherWorkerMayHelp || hasOtherLease
	j.blame.noteTimeout()
	if !mayStillSucceed || j.blame.attempts >= p.s.config.AttemptsMax {
		p.s.failJob(j, CodeTimeLimit, reason)
		return
	}
	p.s.requeueIfNeeded(j, reason+"; the next attempt runs alone, with the longest time limit")
}
