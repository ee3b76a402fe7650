package scheduler

import (
	"slices"
	"time"
)

// A split proof is made by a group of devices: a coordinator and its helpers. Each of them begins by computing the
// low-degree extension of all its rows, so a helper that joins even a moment late repeats work instead of sharing it.
//
// A long job therefore recruits its helpers before it begins, even if they are busy in other groups:
//
//  1. Placement picks the job's coordinator, and calls recruitHelpers instead of granting the job at once.
//  2. recallFairShare chooses helpers of other groups, and recalls them, which cancels their leases.
//  3. The job stays queued until the workers have dropped those leases, or until the wait times out.
//  4. Placement grants the job as usual. The devices are now idle, so planSplit can put them into its group.
//
// For example, a proof runs on all 8 devices, and a tenant of the same weight submits a long job. The job's quota (its
// fair number of devices, see group_quota.go) is 4, so it may begin with a coordinator and up to 3 helpers.

const (
	// recruitTimeMin is the predicted time from which a job may wait for its helpers.
	recruitTimeMin = 30 * time.Second
	// recruitWait is the longest wait for the helpers, in addition to Config.AheadTime, during which the job's
	// own device may still be busy.
	recruitWait = time.Second
)

// recruitHelpers is called when a job is about to be granted to the device that will coordinate it. It recalls the
// helpers with which the job should begin, and reports whether the job must wait for devices to become free. It is
// called again in each step of that wait.
func (p *groups) recruitHelpers(j *job, coordinator *device) (wait bool) {
	if coordinator.predictRunTime(j) < recruitTimeMin || !p.isJoinable(j, coordinator) || j.wasTriedBefore() {
		return false
	}
	// The first call recalls the helpers. Further calls within recruitIntervalMin only check whether the wait is over.
	recruitIntervalMin := p.s.config.rebalanceGain()
	recruitedRecently := p.s.now.Sub(j.groupState.recruitedAt) <= recruitIntervalMin
	if !recruitedRecently {
		begun := p.beginRecruiting(j, coordinator)
		if !begun {
			return false
		}
	}
	if p.isRecruitingOver(j, coordinator) {
		return false
	}
	j.decision = waitingFor(WaitRecruits)
	return true
}

// wasTriedBefore reports whether the job has a lease or a helper, or avoids a device because of an earlier attempt.
func (j *job) wasTriedBefore() bool {
	return len(j.leases) > 0 || len(j.groupState.helpers) > 0 || len(j.blame.avoided) > 0
}

// beginRecruiting recalls helpers for the job and starts its wait for them. It reports false if another job waits
// for devices or is about to arrive, or if the job would get no helper.
func (p *groups) beginRecruiting(j *job, coordinator *device) bool {
	if j.groupState.moreComing || p.otherJobsWait(j) {
		return false
	}
	getsHelpers := p.recallFairShare(j, coordinator)
	if getsHelpers {
		j.groupState.recruitedAt = p.s.now
	}
	return getsHelpers
}

// isRecruitingOver reports whether the job's wait has timed out, or the devices for which it waits are free.
func (p *groups) isRecruitingOver(j *job, coordinator *device) bool {
	waited := p.s.now.Sub(j.groupState.recruitedAt)
	if waited > p.s.config.AheadTime+recruitWait {
		return true
	}
	// The job waits for every recalled helper, whichever job it was recalled for.
	return coordinator.leaseCount() == 0 && !slices.ContainsFunc(p.s.devices, p.isBeingFreed)
}

// isBeingFreed reports whether the device has nothing but a helper that was recalled.
func (p *groups) isBeingFreed(d *device) bool {
	hasOneLease := d.leaseCount() == 1 && len(d.queue) == 1
	return hasOneLease && d.queue[0].isHelper() && d.queue[0].isCancelled() && p.s.isUsable(d)
}

// recallFairShare recalls helpers for a new job, up to the job's quota of devices. It reports whether the job will have
// any helper, whether recalled or idle.
//
// It tries the cheapest candidate, then the cheapest two, and so on. The net gain of such a set is the time that the job
// saves, less the delay of the groups that lose the helpers (costOfMove). If one, two and three helpers save 35, 50 and
// 55 s at a cost of 10, 20 and 30 s, it recalls two. It recalls none if no set has a positive net gain.
func (p *groups) recallFairShare(j *job, coordinator *device) (getsHelpers bool) {
	available := p.appendIdleHelpers(j, []*device{coordinator})
	alone := &groupPlan{devices: available[:1], timeFraction: 1} // The coordinator alone takes the whole time.
	planWithoutRecall := p.bestEnlargement(j, available, alone)
	candidates, quota := p.recallCandidates(j, available)
	var taken, best []*lease
	var bestGain time.Duration
	for len(candidates) > 0 && len(available)+len(taken) < quota {
		at := p.cheapestCandidate(j, candidates, taken)
		taken = append(taken, candidates[at])
		candidates = slices.Delete(candidates, at, at+1)
		devices := p.appendHelpers(j, slices.Clone(available), devicesOf(taken))
		plan := p.planGroup(j, devices)
		if plan == nil || !p.isWorthEnlarging(j, plan, planWithoutRecall) {
			continue
		}
		timeSaved := planWithoutRecall.predictRunTime(j) - plan.predictRunTime(j)
		if gain := timeSaved - p.costOfMove(taken, j); gain > bestGain {
			best, bestGain = taken, gain
		}
	}
	for _, h := range best {
		p.recallHelper(h, "another proof gains more from the device")
	}
	return len(best) > 0 || len(planWithoutRecall.devices) > 1
}

// recallCandidates returns the helpers that a new job may take, and the job's quota. It may take the helpers of its own
// tenant, and those that other tenants have beyond their quotas.
// available has the devices that the job gets anyway, beginning with its coordinator.
func (p *groups) recallCandidates(j *job, available []*device) (helpers []*lease, quota int) {
	running, _ := p.growableAndIdle()
	coordinator, idleHelpers := available[0], available[1:]
	// Compute the quotas as if the job were already running.
	hypothetical := &lease{
		job:        j,
		device:     coordinator,
		leaseClock: leaseClock{start: p.s.now, predicted: coordinator.predictRunTime(j)},
	}
	quotas := p.computeQuotas(append(running, hypothetical), len(idleHelpers))
	own := slices.IndexFunc(quotas, func(c *groupQuota) bool { return c.lease == hypothetical })
	quota = quotas[own].quota
	// allSurplusHelpers lists the helpers beyond each group's quota. To make it list all helpers of the job's own tenant,
	// lower the quotas of that tenant's groups to 1, which covers just the coordinator.
	for _, c := range quotas {
		if c.job.tenant == j.tenant {
			c.quota = 1
		}
	}
	helpers = slices.DeleteFunc(p.allSurplusHelpers(quotas), func(h *lease) bool {
		usable := p.s.allows(forJoin, j, h.device) && p.canHelp(coordinator, h.device)
		return !usable
	})
	return helpers, min(quota, j.tenant.remainingDevices())
}

// cheapestCandidate returns the index of the candidate whose recall adds the least cost, given that the helpers in
// taken are recalled too.
func (p *groups) cheapestCandidate(j *job, candidates, taken []*lease) int {
	best, least := -1, durationMax
	for i, h := range candidates {
		// A group gives up its latest helper first. Its helpers are adjacent in candidates, beginning with that one.
		if i > 0 && candidates[i-1].group == h.group {
			continue
		}
		takenFromGroup := slices.DeleteFunc(slices.Clone(taken), func(l *lease) bool { return l.group != h.group })
		addedCost := p.costOfMove(append(takenFromGroup, h), j) - p.costOfMove(takenFromGroup, j)
		if best < 0 || addedCost < least {
			best, least = i, addedCost
		}
	}
	return best
}
