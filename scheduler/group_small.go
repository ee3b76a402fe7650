package scheduler

import (
	"fmt"
	"slices"
	"time"
)

// A job whose suitable devices are all busy may finish earlier on a group of smaller devices.

// mayUseSmallDevices reports whether such a group may begin the job now.
func (p *groups) mayUseSmallDevices(j *job) bool {
	return p.isSplittable(j) && len(j.leases)+len(j.groupState.helpers) == 0 && !p.s.now.Before(j.groupState.retryAt)
}

// planOnSmallDevices returns the first of the candidates that hold the job together, at most so many. It returns nil if there are none.
func (p *groups) planOnSmallDevices(j *job, candidates []*device, most int) *groupPlan {
	candidates = slices.DeleteFunc(candidates, func(d *device) bool { return d.fits(j) || j.blame.avoids(d) })
	spreadOverWorkers(nil, candidates)
	devices := p.firstGroupThatFits(&j.Job, candidates, min(p.sizeLimit(&j.Job), most))
	p.chooseCoordinator(j, devices)
	if devices == nil || !p.allReachCoordinator(devices) || p.s.shouldWaitForEarlierWorker(j, devices[0]) {
		return nil
	}
	return p.planGroup(j, devices)
}

// beatsWaiting reports whether a group that needs so much time finishes clearly before any single device would.
func (p *groups) beatsWaiting(j *job, takes time.Duration) bool {
	capable := p.s.filter(j, forCapacity)
	return !slices.ContainsFunc(p.s.devices, func(d *device) bool {
		return capable.allows(d) && p.s.isResponsive(d) && float64(takes) > (1-SplitGain)*float64(p.s.predictFinish(d, j).Sub(p.s.now))
	})
}

// placeOnSmallDevices grants the job to a group of smaller, idle devices, if that beats waiting.
func (p *groups) placeOnSmallDevices(j *job) bool {
	if !p.mayUseSmallDevices(j) {
		return false
	}
	g := p.planOnSmallDevices(j, p.s.filter(j, forParticipant).allowedDevices(p.s.devices), j.tenant.remainingDevices())
	if g == nil {
		return false
	}
	if !p.otherJobsWait(j) {
		g = p.bestEnlargement(j, p.appendIdleHelpers(j, g.devices), g)
	}
	if !p.beatsWaiting(j, g.predictRunTime(j)) {
		return false
	}
	p.s.fairness.recordGrant(j)
	p.s.fairness.recordClassServed(j.Class)
	p.startGroup(j, g, fmt.Sprintf("%s, split over %d devices, because every device with the %d MiB is busy: predicted %s; %s",
		jobKind(j.RateKey, j.Class), len(g.devices), j.bytesOn(g.devices[0])>>20, roundDuration(p.latencyWithKey(j, g)), p.describePrediction(j, g)))
	p.s.dequeue(j)
	return true
}

// recallSmallDevices recalls the helpers that placeOnSmallDevices lacks for the job, and reports whether there are enough.
func (p *groups) recallSmallDevices(j *job, helpers []*lease) bool {
	if !p.mayUseSmallDevices(j) || p.isOversized(j) || !p.lacksOnlyDevices(j) {
		return false
	}
	feasible := p.s.filter(j, forJoin)
	candidates := slices.DeleteFunc(feasible.allowedDevices(p.s.devices), func(d *device) bool { return d.leaseCount() > 0 })
	spare := map[*group]int{} // the blocks for which a group has room beyond its own
	for _, h := range helpers {
		d, c := h.device, h.job.coordinator(h.group)
		if c == nil || d.fits(j) || p.optionalHelper(d) != h || !feasible.allows(d) {
			continue
		}
		if _, known := spare[h.group]; !known {
			spare[h.group] = c.spareBlocks()
		}
		if maxBlocks := d.maxBlocks(h.job); maxBlocks <= spare[h.group] && p.isWorthInterrupting(h, j) {
			spare[h.group] -= maxBlocks
			candidates = append(candidates, d)
		}
	}
	g := p.planOnSmallDevices(j, candidates, j.tenant.remainingDevices())
	if g == nil || !p.beatsWaiting(j, g.predictRunTime(j)+recruitWait) {
		return false
	}
	for _, d := range g.devices {
		if h := helperOn(d); h != nil {
			p.recallHelper(h, "another job needs a group, because every device that holds it is busy")
		}
	}
	return true
}
