package scheduler

import (
	"fmt"
	"time"
)

// A worker's heartbeats continue while its device hangs. The parts of open groups therefore report two counters. Pulses
// stop if the device's process does not run at all, and steps stop if the proof makes no progress.

// stepLeases is the number of lease periods for which a coordinator may wait for a helper that is lost.
const stepLeases = 3

// progress is what the heartbeats have said about a part of a group.
type progress struct {
	pulses, steps uint64
	residentBytes uint64    // of the device's process
	at            time.Time // of the latest heartbeat
	steppedAt     time.Time // of the latest heartbeat with a new step
	// silent and stepless are the times for which the counters have not changed. The part's own pauses and gaps between
	// heartbeats do not count.
	silent, stepless time.Duration
	// excused is the part of the coordinator's stepless time for which a helper was paused. The coordinator's own field
	// has the longest such time, also of helpers that have left.
	excused time.Duration
}

// watch reads the heartbeat of a running part, and ends the part if it hangs.
func (p *groups) watch(l *lease, state DeviceState) {
	if l.roster == nil || l.over() {
		return
	}
	if l.helps() {
		p.reached(l)
		p.endIfAbandoned(l.job)
	} else {
		for _, position := range state.Unreached {
			p.unreached(l, position)
		}
	}
	if l.over() {
		return
	}
	if !l.open() {
		p.disbandIfLate(l)
		return
	}
	seen := &l.progress
	elapsed := min(p.s.now.Sub(seen.at), p.s.config.SilentAfter)
	if seen.at, seen.residentBytes = p.s.now, state.ResidentBytes; l.device.guest() != nil {
		seen.silent = 0
		return
	}
	seen.silent += elapsed
	l.awaitStep(elapsed)
	if state.Pulses != seen.pulses {
		seen.pulses, seen.silent = state.Pulses, 0
	}
	if state.Steps != seen.steps || seen.pulses == 0 {
		seen.steps, seen.steppedAt = state.Steps, p.s.now
		l.limitStall(0)
	}
	switch {
	case seen.pulses == 0: // The device may be loading the key, which can take as long as a whole proof.
		if l.coordinates() && seen.silent > p.stepLimit(l)+p.s.patience(l.device.run(l.job)) {
			p.hung(l, fmt.Sprintf("the coordinator %s has not begun the proof in %s", l.device.id, brief(seen.silent)))
		}
	case seen.silent > p.s.config.Lease:
		p.hung(l, fmt.Sprintf("the process of %s has not responded for %s", l.device.id, brief(seen.silent)))
	case l.coordinates() && seen.stepless-seen.excused > p.stepLimit(l):
		p.hung(l, fmt.Sprintf("the coordinator %s has made no step for %s", l.device.id, brief(seen.stepless)))
	}
}

// awaitStep adds to a coordinator's time without a step. The helpers work in parallel, so the pauses of different helpers
// do not add up.
func (l *lease) awaitStep(elapsed time.Duration) {
	if l.helps() {
		return
	}
	l.progress.stepless += elapsed
	for _, h := range l.members()[1:] {
		if h.device.guest() != nil {
			h.progress.excused += elapsed
		}
		l.progress.excused = max(l.progress.excused, h.progress.excused)
	}
}

// limitStall forgets the pauses of a coordinator's helpers, and its other time without a step beyond the given time.
func (l *lease) limitStall(most time.Duration) {
	if l.helps() {
		return
	}
	l.progress.stepless = min(l.progress.stepless-l.progress.excused, most)
	for _, m := range l.members() {
		m.progress.excused = 0
	}
}

// stepLimit is the longest time between two steps of a coordinator. One step may be most of the group's work, and the
// coordinator may wait for a lost helper. The limit doubles with each failure, in case the prediction is wrong.
func (p *groups) stepLimit(c *lease) time.Duration {
	work := scale(float64(c.device.run(c.job)) * min(p.shareOf(c), 1))
	return backoff(p.s.patience(work)+stepLeases*p.s.config.Lease, c.job.group.failures+1, durationMax)
}

// excuseStall gives a coordinator the time for its work again, because the other members must repeat the work of a lost
// helper. A helper that has joined since the last step is no excuse, or else new helpers could hide a hung coordinator.
func (p *groups) excuseStall(c, helper *lease) {
	if !helper.granted.After(c.granted) || !helper.granted.After(c.progress.steppedAt) {
		c.limitStall(stepLeases * p.s.config.Lease)
	}
}

// hung cancels a part whose device hangs. The other members of its group continue without it.
func (p *groups) hung(l *lease, reason string) {
	j, d := l.job, l.device
	p.s.cancel(l, reason)
	switch {
	case l.helps():
		p.s.note(Decision{Kind: "lost", Job: j.ID, Device: d.id, Fence: l.fence, Reason: reason})
		j.group.disinherit(d.id)
		p.exclude(d.id)
	case l.coordinates():
		p.coordinatorFailed(l, reason)
	default:
		p.s.blame.suspect(j, d, Crashed, reason)
	}
}

// disbandIfLate is for a group that reports no progress, because its workers run an older release. If the coordinator is
// late even for a whole proof, and no device is left for a hedge, its helpers are freed for one. The coordinator gets
// one more lease period, because a first prediction can be far off.
func (p *groups) disbandIfLate(l *lease) {
	j, d := l.job, l.device
	if !l.coordinates() || !p.s.late(l) || !d.fits(j) {
		return
	}
	if p.s.now.Sub(l.start) > p.s.patience(d.run(j))+p.s.config.Lease && p.s.idleFor(j) == nil {
		p.disband(j, "the coordinator is late")
	}
}
