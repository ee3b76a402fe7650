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
// There are two entry points:
//
//   - placeOnSmallDevices starts such a group on idle devices. placeJob calls it if no single device can take the job.
//   - recallSmallDevices handles the case that small devices are helping with other proofs. It recalls helpers that
//     those proofs can do without, so that a later placeOnSmallDevices finds their devices idle. displaceForGroups
//     calls it.

// placeOnSmallDevices grants the job to a group of smaller, idle devices if that is faster than waiting, and reports
// whether it did so.
func (p *groups) placeOnSmallDevices(j *job) bool {
	if !p.mayUseSmallDevices(j) {
		return false
	}
	candidates := p.s.filter(j, forParticipant).allowedDevices(p.s.devices)
	g := p.planOnSmallDevices(j, candidates, j.tenant.remainingDevices())
	if g == nil {
		return false
	}
	othersWait := p.otherJobsWait(j)
	if !othersWait { // No other job needs the remaining idle devices, so the group may take more than it must.
		withIdleDevices := p.appendIdleHelpers(j, g.devices)
		g = p.bestEnlargement(j, withIdleDevices, g)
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

// recallSmallDevices recalls those of the given helpers whose devices placeOnSmallDevices needs for the job. It reports
// whether it found enough devices for a group that beats waiting. If it did not, it recalls no helper.
func (p *groups) recallSmallDevices(j *job, helpers []*lease) bool {
	if !p.mayUseSmallDevices(j) || p.isOversized(j) || !p.lacksOnlyDevices(j) {
		return false
	}
	g := p.planOnSmallDevices(j, p.emptyOrRecallableDevices(j, helpers), j.tenant.remainingDevices())
	// recruitWait allows for the time that the recalled helpers need to leave.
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

// mayUseSmallDevices reports whether a group of smaller devices may begin the job now: the job can be split, no device
// works on it yet, and its next attempt as a group is due.
func (p *groups) mayUseSmallDevices(j *job) bool {
	hasNoDevice := len(j.leases)+len(j.groupState.helpers) == 0
	attemptIsDue := !p.s.now.Before(j.groupState.retryAt)
	return p.isSplittable(j) && hasNoDevice && attemptIsDue
}

// planOnSmallDevices plans a group of at most sizeMax devices. It skips the candidates that could prove the job alone
// or that the job avoids after a failure, and takes others until they have enough memory together. It returns nil if
// no such group can start now.
//
// It modifies candidates. If a disconnected worker may still be proving the job, the job may have to wait for that
// worker to return. The result is then nil, and j.decision has the reason.
func (p *groups) planOnSmallDevices(j *job, candidates []*device, sizeMax int) *groupPlan {
	candidates = slices.DeleteFunc(candidates, func(d *device) bool { return d.fits(j) || j.blame.avoids(d) })
	spreadOverWorkers(nil, candidates)
	devices := p.firstGroupThatFits(&j.Job, candidates, min(p.sizeLimit(&j.Job), sizeMax))
	// Move the coordinator to devices[0].
	p.chooseCoordinator(j, devices)
	if devices == nil || !p.allReachCoordinator(devices) {
		return nil
	}
	mustWait := p.s.deferForEarlierWorker(j, devices[0])
	if mustWait {
		return nil
	}
	return p.planGroup(j, devices)
}

// beatsWaiting reports whether a group with the given predicted run time would finish the job earlier than any single
// device, by at least the fraction SplitGain.
func (p *groups) beatsWaiting(j *job, groupTime time.Duration) bool {
	capable := p.s.filter(j, forCapacity)
	for _, d := range p.s.devices {
		if !capable.allows(d) || !p.s.isResponsive(d) {
			continue
		}
		timeAlone := p.s.predictFinish(d, j).Sub(p.s.now) // includes the wait for the device
		if float64(groupTime) > (1-SplitGain)*float64(timeAlone) {
			return false
		}
	}
	return true
}

// emptyOrRecallableDevices returns the empty devices that the job may use, followed by the devices that are too small
// for it and whose helpers can be recalled.
func (p *groups) emptyOrRecallableDevices(j *job, helpers []*lease) []*device {
	feasible := p.s.filter(j, forJoin)
	candidates := slices.DeleteFunc(feasible.allowedDevices(p.s.devices), func(d *device) bool { return d.leaseCount() > 0 })
	// A group's memory is counted in blocks, which are equal ranges of the proof's extended rows. spareBlocks has the
	// surplus of each group that may lose helpers. For example, a group that can hold 10 blocks and needs 8 can give up
	// one helper that holds 2 blocks, but not a second.
	spareBlocks := map[*group]int{}
	for _, h := range helpers {
		d, coordinator := h.device, h.job.coordinator(h.group)
		// The device must be too small for j alone, and its present group must be able to finish without it.
		recallable := coordinator != nil && !d.fits(j) && p.optionalHelper(d) == h
		if !recallable || !feasible.allows(d) {
			continue
		}
		if _, known := spareBlocks[h.group]; !known {
			spareBlocks[h.group] = coordinator.spareBlocks()
		}
		lostBlocks := d.maxBlocks(h.job)
		if lostBlocks <= spareBlocks[h.group] && p.isWorthInterrupting(h, j) {
			spareBlocks[h.group] -= lostBlocks
			candidates = append(candidates, d)
		}
	}
	return candidates
}
