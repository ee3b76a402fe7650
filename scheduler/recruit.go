package scheduler

import (
	"slices"
	"time"
)

// This file gives a long job its share of the devices before it begins, by recalling helpers from other split proofs
// and waiting briefly until their devices are free. A split proof is made by a group of devices, a coordinator and its
// helpers. A recall cancels a helper's lease.
//
// The reason is that a participant computes the low-degree extension of all its rows at the start of a proof. A helper
// that joins even a moment later repeats that work instead of sharing it.

const (
	// recruitTimeMin is the predicted time from which a job may wait for its helpers.
	recruitTimeMin = 30 * time.Second
	// recruitWait is the longest wait for the helpers, in addition to Config.AheadTime, during which the job's
	// own device may still be busy.
	recruitWait = time.Second
)

// recruitHelpers is called when a job is about to be granted to first, the device that will coordinate it. It recalls
// the helpers with which the job should begin, and reports whether the job must wait for devices to become free. It is
// called again in each step of that wait.
func (p *groups) recruitHelpers(j *job, first *device) (wait bool) {
	triedBefore := len(j.leases)+len(j.groupState.helpers)+len(j.blame.avoided) > 0
	if first.predictRunTime(j) < recruitTimeMin || !p.isJoinable(j, first) || triedBefore {
		return false
	}
	// Recall helpers only if the job has not done so recently, and no other job competes for the devices or is announced
	// (moreComing). rebalanceGain is a duration, and serves here as the least time between two recalls.
	if p.s.now.Sub(j.groupState.recruitedAt) > p.s.config.rebalanceGain() {
		if j.groupState.moreComing || p.otherJobsWait(j) {
			return false
		}
		getsHelpers := p.recallFairShare(j, first)
		if !getsHelpers {
			return false
		}
		j.groupState.recruitedAt = p.s.now
	}
	timedOut := p.s.now.Sub(j.groupState.recruitedAt) > p.s.config.AheadTime+recruitWait
	// The wait is over when the coordinator's device is empty and every recalled helper has left its device.
	if timedOut || first.leaseCount() == 0 && !slices.ContainsFunc(p.s.devices, p.isBeingFreed) {
		return false
	}
	j.decision = waitingFor(WaitRecruits)
	return true
}

// isBeingFreed reports whether the device has nothing but a helper that was recalled.
func (p *groups) isBeingFreed(d *device) bool {
	hasOneLease := d.leaseCount() == 1 && len(d.queue) == 1
	return hasOneLease && d.queue[0].isHelper() && d.queue[0].isCancelled() && p.s.isUsable(d)
}

// recallFairShare recalls helpers for a new job, up to the job's quota of devices. It adds candidates in the order of
// their cost, and recalls the prefix for which the job's gain exceeds the other groups' loss by most. It reports
// whether the job will have any helper, whether recalled or idle.
func (p *groups) recallFairShare(j *job, first *device) bool {
	idle := p.appendIdleHelpers(j, []*device{first})
	// without is the best group that the job gets without any recall. It is the baseline for the gain.
	without := p.bestEnlargement(j, idle, &groupPlan{devices: idle[:1], timeFraction: 1})
	candidates, quota := p.recallCandidates(j, idle)
	var taken, best []*lease
	var gainThreshold time.Duration // the net gain of best
	for len(candidates) > 0 && len(idle)+len(taken) < quota {
		at := p.cheapestCandidate(j, candidates, taken)
		taken = append(taken, candidates[at])
		candidates = slices.Delete(candidates, at, at+1)
		g := p.planGroup(j, p.appendHelpers(j, slices.Clone(idle), devicesOf(taken)))
		if g == nil || !p.isWorthEnlarging(j, g, without) {
			continue
		}
		if gain := without.predictRunTime(j) - g.predictRunTime(j) - p.costOfMove(taken, j); gain > gainThreshold {
			best, gainThreshold = taken, gain
		}
	}
	for _, h := range best {
		p.recallHelper(h, "another proof gains more from the device")
	}
	return len(best) > 0 || len(without.devices) > 1
}

// recallCandidates returns the helpers that a new job may take, and its quota, which is its fair number of devices
// (group_quota.go). It may take the helpers of its own tenant, and those that other tenants have beyond their quotas.
// idle has the devices that the job gets anyway, beginning with its coordinator.
func (p *groups) recallCandidates(j *job, idle []*device) (helpers []*lease, quota int) {
	running, _ := p.growableAndIdle()
	// Compute the quotas as if the job were already running.
	hypothetical := &lease{job: j, device: idle[0], leaseClock: leaseClock{start: p.s.now, predicted: idle[0].predictRunTime(j)}}
	quotas := p.computeQuotas(append(running, hypothetical), len(idle)-1)
	quota = quotas[slices.IndexFunc(quotas, func(c *groupQuota) bool { return c.lease == hypothetical })].quota
	for _, c := range quotas {
		if c.job.tenant == j.tenant {
			c.quota = 1 // This covers just the coordinator, so the group's helpers count as surplus.
		}
	}
	helpers = slices.DeleteFunc(p.allSurplusHelpers(quotas), func(h *lease) bool {
		return !p.s.allows(forJoin, j, h.device) || !p.canHelp(idle[0], h.device)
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
		same := slices.DeleteFunc(slices.Clone(taken), func(l *lease) bool { return l.group != h.group })
		if cost := p.costOfMove(append(same, h), j) - p.costOfMove(same, j); best < 0 || cost < least {
			best, least = i, cost
		}
	}
	return best
}
