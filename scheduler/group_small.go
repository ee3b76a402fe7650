package scheduler

import (
	"fmt"
	"slices"
	"time"
)

// A job may be waiting for a large device while small devices, which lack the memory for it, have nothing to do. They
// can prove it as a group: a coordinator and its helpers, each of which holds a share of the proof's data. The
// scheduler chooses that if it saves at least the fraction SplitGain of the time until the job ends.
//
// For example, a job needs 40 GiB. The only device that has so much is busy for another 60 s, and would then need 40 s.
// With a SplitGain of 0.3, a group of 16 GiB devices gets the job if it needs at most 70 of those 100 s.
//
// placeJob calls placeOnSmallDevices if no single device can take the job. If the small devices are helping with other
// proofs, the job claims them (smallDevicesClaim), so that a later call finds them idle.

// placeOnSmallDevices grants the job to a group of smaller, idle devices if that is faster than waiting, and reports
// whether it did so.
func (p *groups) placeOnSmallDevices(j *job) bool {
	if !p.mayUseSmallDevices(j) {
		return false
	}
	candidates := p.s.filter(j, forParticipant).allowedDevices(p.s.devices)
	g := p.planOnSmallDevices(j, candidates)
	if g == nil || p.s.deferForEarlierWorker(j, g.devices[0]) { // A disconnected worker may still be proving the job.
		return false
	}
	othersWait := p.otherJobsWait(j)
	if !othersWait { // No other job needs the remaining idle devices, so the group may take more than it must.
		withIdleDevices := p.appendIdleHelpers(j, g.devices)
		g = p.bestEnlargement(j, withIdleDevices, g)
	}
	if p.gainOverLargeDevice(j, g.predictRunTime(j)) < 0 {
		return false
	}
	p.s.fairness.recordGrant(j)
	p.s.fairness.recordClassServed(j.Class)
	p.startGroup(j, g, fmt.Sprintf("%s, split over %d devices, because every device with the %d MiB is busy: predicted %s; %s",
		jobKind(j.RateKey, j.Class), len(g.devices), j.bytesOn(g.devices[0])>>20, roundDuration(p.latencyWithKey(j, g)), p.describePrediction(j, g)))
	p.s.dequeue(j)
	return true
}

// mayUseSmallDevices reports whether a group of smaller devices may begin the job now: the job can be split, no device
// works on it yet, and its next attempt as a group is due.
func (p *groups) mayUseSmallDevices(j *job) bool {
	hasNoDevice := len(j.leases)+len(j.groupState.helpers) == 0
	attemptIsDue := !p.s.now.Before(j.groupState.retryAt)
	return p.isSplittable(j) && hasNoDevice && attemptIsDue
}

// planOnSmallDevices plans a group within the limit of the job's tenant. It skips the candidates that could prove
// the job alone or that the job avoids after a failure, and takes others until they have enough memory together. It
// returns nil if there is no such group. It modifies candidates.
func (p *groups) planOnSmallDevices(j *job, candidates []*device) *groupPlan {
	candidates = slices.DeleteFunc(candidates, func(d *device) bool { return d.fits(j) || j.blame.avoids(d) })
	spreadOverWorkers(nil, candidates)
	devices := p.firstGroupThatFits(&j.Job, candidates, min(p.sizeLimit(&j.Job), j.tenant.remainingDevices()))
	// Move the coordinator to devices[0].
	p.chooseCoordinator(j, devices)
	if devices == nil || !p.allReachCoordinator(devices) {
		return nil
	}
	return p.planGroup(j, devices)
}

// gainOverLargeDevice returns the time that a group with the given predicted run time saves beyond the required fraction
// SplitGain, compared with the single device that would finish the job first. It is negative if the job should wait.
func (p *groups) gainOverLargeDevice(j *job, groupTime time.Duration) time.Duration {
	timeAlone := durationMax
	capable := p.s.filter(j, forCapacity)
	for _, d := range p.s.devices {
		if capable.allows(d) && p.s.isResponsive(d) {
			timeAlone = min(timeAlone, p.s.predictFinish(d, j).Sub(p.s.now)) // includes the wait for the device
		}
	}
	return clampDuration((1-SplitGain)*float64(timeAlone)) - groupTime
}
