package scheduler

import (
	"slices"

	"rpp-node/scheduler/internal/recall"
)

// This file states the claims on the helpers' devices. A claim says only what a job wants: the devices that would serve
// it, and how many it needs or what it would gain. Whether a group can spare a helper, which helper is cheapest, whether
// a move pays and which job goes first is decided in package recall. Claims are not stored between steps.

// claims returns the claims of this step.
func (p *groups) claims(helpers helperList) []recall.Claim {
	var claims []recall.Claim
	add := func(j *job, c recall.Claim) {
		if len(c.Candidates) > 0 {
			c.Job, c.TenantDevicesLeft = describeJob(j), j.tenant.remainingDevices()
			claims = append(claims, c)
		}
	}
	for _, j := range p.pendingJobs {
		if j == p.formingJob {
			add(j, p.gatherClaim(j, helpers))
		} else {
			add(j, p.tenantLimitClaim(j, helpers))
		}
	}
	for _, j := range p.waitingJobs() {
		if j != p.recruiter.job {
			add(j, p.waitingClaim(j, helpers))
			add(j, p.smallDevicesClaim(j, helpers))
		}
	}
	if j := p.recruiter.job; j != nil {
		add(j, p.recruitClaim(j, helpers))
	}
	if late := p.leaseLackingHedge(helpers); late != nil {
		add(late.job, p.hedgeClaim(late, helpers))
	}
	quotas, idle := p.quotasToEnforce()
	for _, q := range quotas {
		add(q.job, p.shareClaim(q, quotas, idle, helpers))
	}
	return claims
}

// gatherClaim asks for the devices that are held for the job's group, if nothing else keeps the group from starting.
func (p *groups) gatherClaim(j *job, helpers helperList) recall.Claim {
	held := slices.DeleteFunc(slices.Clone(p.s.devices), func(d *device) bool { return d.hold.job != j })
	if !p.canVacate(held) {
		return recall.Claim{}
	}
	candidates := helpers.where(func(h *lease) bool { return h.device.hold.job == j && !h.isCancelled() })
	return recall.Claim{Reason: recall.Gather, Candidates: candidates, Devices: len(candidates)}
}

// tenantLimitClaim asks for so many helpers of the job's own tenant that the tenant's limit allows the job's group.
func (p *groups) tenantLimitClaim(j *job, helpers helperList) recall.Claim {
	lacking := j.groupState.devicesNeeded - j.tenant.remainingDevices()
	candidates := helpers.where(func(h *lease) bool { return lacking > 0 && h.job.tenant == j.tenant && !h.isCancelled() })
	return recall.Claim{Reason: recall.TenantLimit, Candidates: candidates, Devices: lacking, AllOrNone: true}
}

// waitingClaim asks for a device for each job of j's flow, which is a queue of similar jobs that begins with j.
func (p *groups) waitingClaim(j *job, helpers helperList) recall.Claim {
	jobs := j.queuePosition.flow.jobs.len()
	if jobs <= p.finishingSoonCount(j) {
		return recall.Claim{}
	}
	candidates := helpers.where(func(h *lease) bool { return p.servesWaitingJob(h, j) })
	if len(candidates) > 0 {
		_, _, busyAt := p.s.chooseDevice(j)
		candidates = slices.DeleteFunc(candidates, func(i int) bool { return p.prefersToWait(j, helpers[i].device, busyAt) })
	}
	return recall.Claim{Reason: recall.Waiting, Candidates: candidates, Devices: jobs}
}

// servesWaitingJob reports whether the job would take the helper's device.
func (p *groups) servesWaitingJob(helper *lease, j *job) bool {
	isOwnHelper := helper.job == j && !helper.isCancelled()
	return !isOwnHelper && p.wouldTakeDevice(j, helper.device) && !p.s.deferForEarlierWorker(j, helper.device)
}

// leaseLackingHedge returns the first late part that should get a hedge, for which no device is idle, but which a
// helper's device would serve. The part must be a whole proof, or belong to a split whose present step is overdue.
func (p *groups) leaseLackingHedge(helpers helperList) *lease {
	for _, d := range p.s.devices {
		l := d.currentLease()
		if l == nil || (l.isSplit() && !l.stall.overdue) {
			continue
		}
		lacksDevice := p.s.needsHedge(l) && p.s.isWithinHedgeBudget(l.job) && p.s.bestHedgeDevice(l.job) == nil
		if lacksDevice && len(p.hedgeClaim(l, helpers).Candidates) > 0 {
			return l
		}
	}
	return nil
}

// hedgeClaim asks for a device on which a second attempt would finish before the late part does.
func (p *groups) hedgeClaim(late *lease, helpers helperList) recall.Claim {
	j := late.job
	candidates := helpers.where(func(h *lease) bool {
		d := h.device
		return d.predictRunTime(j) < late.remainingSinceStart(p.s.now) && p.s.allows(forHedge, j, d) && p.wouldTakeDevice(j, d)
	})
	return recall.Claim{Reason: recall.Hedge, Candidates: candidates, Devices: 1}
}

// smallDevicesClaim asks for the devices that placeOnSmallDevices lacks for the job.
func (p *groups) smallDevicesClaim(j *job, helpers helperList) recall.Claim {
	if !p.mayUseSmallDevices(j) || p.isOversized(j) || !p.lacksOnlyDevices(j) {
		return recall.Claim{}
	}
	joinable := p.s.filter(j, forJoin)
	uses := func(offered []int) []recall.Use {
		empty := slices.DeleteFunc(joinable.allowedDevices(p.s.devices), func(d *device) bool { return d.leaseCount() > 0 })
		g := p.planOnSmallDevices(j, append(empty, devicesOf(helpers.at(offered))...))
		if g == nil {
			return nil
		}
		// recruitWait allows for the time that the recalled helpers need to leave.
		return []recall.Use{{Helpers: helpers.on(g.devices), Gain: p.gainOverLargeDevice(j, g.predictRunTime(j)+recruitWait)}}
	}
	candidates := helpers.where(func(h *lease) bool {
		return !h.device.fits(j) && h.job.coordinator(h.group) != nil && joinable.allows(h.device)
	})
	if len(candidates) == 0 || p.s.deferForEarlierWorker(j, helpers[candidates[0]].device) {
		return recall.Claim{}
	}
	return recall.Claim{Reason: recall.SmallDevices, Candidates: candidates, Uses: uses}
}

// recruitClaim asks for the helpers with which a new job should begin, up to the job's quota. The job may take any
// helper of its own tenant, and those that other tenants have beyond their quotas.
func (p *groups) recruitClaim(j *job, helpers helperList) recall.Claim {
	available, withoutRecall := p.recruiter.available, p.recruiter.plan
	coordinator := available[0]
	quotas, own := p.quotasWithNewJob(j, available)
	wanted := min(own.quota, j.tenant.remainingDevices()) - len(available)
	if wanted <= 0 {
		return recall.Claim{}
	}
	for _, q := range quotas {
		if q.job.tenant == j.tenant {
			q.quota = 1 // This covers just the coordinator.
		}
	}
	uses := func(offered []int) (uses []recall.Use) {
		for n := 1; n <= min(wanted, len(offered)); n++ {
			plan := p.planGroup(j, p.appendHelpers(j, slices.Clone(available), devicesOf(helpers.at(offered[:n]))))
			if plan != nil && p.isWorthEnlarging(j, plan, withoutRecall) {
				uses = append(uses, recall.Use{Helpers: offered[:n], Gain: withoutRecall.predictRunTime(j) - plan.predictRunTime(j)})
			}
		}
		return uses
	}
	candidates := helpers.where(func(h *lease) bool { return p.couldMove(h, j) && p.canHelp(coordinator, h.device) })
	return recall.Claim{Reason: recall.Recruit, Candidates: candidates, Quotas: quotasByGroup(quotas, helpers), Uses: uses}
}

// shareClaim asks for the helpers that a running group lacks to reach its quota, unless idle devices can join it.
func (p *groups) shareClaim(q *groupQuota, quotas []*groupQuota, idle []*device, helpers helperList) recall.Claim {
	justStarted := p.s.now.Sub(q.grantedAt) < joinDelay
	if q.size >= q.quota || justStarted || p.bestGrowth(q.lease, p.eligibleJoiners(q.lease, idle), q.quota) != nil {
		return recall.Claim{}
	}
	uses := func(offered []int) []recall.Use {
		g := p.bestGrowth(q.lease, devicesOf(helpers.at(offered)), q.quota)
		if g == nil {
			return nil
		}
		gain := min(g.gain, p.gainOverWaiting(q, g, quotas))
		if gain < p.s.config.rebalanceGain() {
			return nil
		}
		return []recall.Use{{Helpers: helpers.on(g.devices[q.size:]), Gain: gain}}
	}
	admits := p.admitsJoiner(q.lease)
	candidates := helpers.where(func(h *lease) bool {
		return h.job != q.job && admits(h.device) && p.couldMove(h, q.job) && p.canHelp(q.device, h.device)
	})
	return recall.Claim{Reason: recall.Share, Candidates: candidates, Quotas: quotasByGroup(quotas, helpers), Uses: uses}
}

// couldMove reports whether the helper's device could help with the job instead.
func (p *groups) couldMove(helper *lease, j *job) bool {
	d := helper.device
	return !helper.isCancelled() && !d.worker.isLeaving() && p.heldFor(d) == nil && p.s.allows(forJoin, j, d)
}

// quotasByGroup returns the quotas in the order in which package recall names the groups. A group without a quota keeps
// all its members, because it could not get them back.
func quotasByGroup(quotas []*groupQuota, helpers helperList) (byGroup []int) {
	for _, h := range helpers.oneOfEachGroup() {
		quota := ParticipantsMax
		if at := slices.IndexFunc(quotas, func(q *groupQuota) bool { return q.sharesGroup(h) }); at >= 0 {
			quota = quotas[at].quota
		}
		byGroup = append(byGroup, quota)
	}
	return byGroup
}
