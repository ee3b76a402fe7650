package scheduler

import (
	"slices"

	"rpp-node/scheduler/internal/recall"
)

// Idle devices speed up a long proof by joining its group as helpers. Other work may then find no free device. This
// file takes devices back for that work, once in each step:
//
//  1. Queued jobs pause helpers, where that is cheap (helper_pause.go).
//  2. All other work that wants a helper's device states a claim (helper_claims.go).
//  3. recall.Decide ranks the claims, and chooses the helpers.
//  4. The leases of those helpers are cancelled.
//
// A recalled helper is "leaving" until its worker has dropped the lease. The device is then idle, and the job gets it in
// the usual way, by placement or by a join. Two rules keep a recall from being repeated or undone meanwhile. A leaving
// helper serves the claim when that is stated again, and the devices of one claim join no group until all of them are
// free (withoutAwaitedDevices).

// displaceHelpers runs after placeQueuedJobs has given out the free devices.
func (p *groups) displaceHelpers() {
	if p.s.now.Before(p.s.holdOffUntil) { // Nothing is granted until the workers have announced their running work.
		return
	}
	if helpers := p.helpers(); len(helpers) > 0 {
		p.pauseHelpers(helpers)
		p.beginGathering(helpers)
		p.recallForClaims(helpers)
	}
	p.placeRecruiter()
}

// recallForClaims recalls those of the helpers that recall.Decide chooses.
func (p *groups) recallForClaims(helpers helperList) {
	claims := p.claims(helpers)
	if len(claims) == 0 {
		return
	}
	for _, r := range recall.Decide(p.describeHelpers(helpers), claims) {
		reason, recalled := claims[r.Claim].Reason, helpers.at(r.Helpers)
		devices := devicesOf(recalled)
		if reason == recall.SmallDevices { // The job's group also counts on the devices that are already idle.
			_, idle := p.growableAndIdle()
			devices = append(devices, idle...)
		}
		for _, h := range recalled {
			if reason == recall.Waiting {
				p.recordWastedTime(h)
			}
			h.recalledWith = devices
			p.recallHelper(h, reason.String())
		}
		if reason == recall.Recruit {
			p.recruiter.getsHelpers = true
		}
	}
}

// recallHelper removes a helper from its group.
func (p *groups) recallHelper(l *lease, reason string) {
	p.s.counters.Recalls++
	p.s.recordDecision(Decision{Kind: "recall", Job: l.job.ID, Device: l.device.id, Fence: l.fence, Reason: reason})
	p.s.cancelLease(l, reason)
	l.job.groupState.removeTakeoverCandidate(l.device.id)
}

// withoutAwaitedDevices removes from idle the devices that serve the same claim as a helper that is still leaving.
// The claim's job may need all of them, so a running group must not take the first that is free.
func (p *groups) withoutAwaitedDevices(idle []*device) []*device {
	for _, d := range p.s.devices {
		if p.isBeingFreed(d) {
			idle = slices.DeleteFunc(idle, func(other *device) bool { return slices.Contains(d.queue[0].recalledWith, other) })
		}
	}
	return idle
}

// helperList has the leases of helpers. Package recall names a helper by its index in this list.
type helperList []*lease

// helpers returns the helpers on the usable devices, including those that are leaving.
func (p *groups) helpers() (helpers helperList) {
	for _, d := range p.s.devices {
		if len(d.queue) == 0 || !p.s.isUsable(d) {
			continue
		}
		if l := helperOn(d); l != nil {
			helpers = append(helpers, l)
		} else if p.isBeingFreed(d) {
			helpers = append(helpers, d.queue[0])
		}
	}
	return helpers
}

// where returns the indexes of the helpers that satisfy the condition. It omits a helper whose device has other work,
// because a recall would not free that device.
func (list helperList) where(condition func(*lease) bool) (indexes []int) {
	for i, h := range list {
		if h.device.leaseCount() == 1 && condition(h) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// on returns the indexes of the helpers that run on these devices.
func (list helperList) on(devices []*device) []int {
	return list.where(func(h *lease) bool { return slices.Contains(devices, h.device) })
}

// at returns the helpers with these indexes.
func (list helperList) at(indexes []int) []*lease {
	leases := make([]*lease, len(indexes))
	for i, index := range indexes {
		leases[i] = list[index]
	}
	return leases
}

// oneOfEachGroup returns the first helper of each group. Package recall names a group by its index in the result.
func (list helperList) oneOfEachGroup() (first []*lease) {
	for _, h := range list {
		if !h.isCancelled() && !slices.ContainsFunc(first, h.sharesGroup) {
			first = append(first, h)
		}
	}
	return first
}

func (l *lease) sharesGroup(other *lease) bool { return l.group == other.group }

// helperOn returns the lease that the device is working on, or else the lease that waits for its witness, if that is
// the lease of a helper. It returns nil otherwise, and for a helper that is dismissed because its proof has ended.
func helperOn(d *device) *lease {
	l := d.currentLease()
	if l == nil {
		l = d.unfedLease()
	}
	if l == nil || !l.isHelper() || l.dismissed {
		return nil
	}
	return l
}

// isBeingFreed reports whether the device has nothing but a helper that was recalled.
func (p *groups) isBeingFreed(d *device) bool {
	hasOneLease := d.leaseCount() == 1 && len(d.queue) == 1
	return hasOneLease && d.queue[0].isHelper() && d.queue[0].isCancelled() && p.s.isUsable(d)
}

// describeHelpers returns the state in which recall.Decide chooses among the helpers.
func (p *groups) describeHelpers(helpers helperList) recall.State {
	state := recall.State{Loss: func(lost []int) recall.Loss { return p.costOfLosing(helpers.at(lost)...) }}
	groups := helpers.oneOfEachGroup()
	for _, h := range groups {
		state.Groups = append(state.Groups, p.describeGroup(h))
	}
	for _, h := range helpers {
		described := p.describeHelper(h)
		described.Group = slices.IndexFunc(groups, h.sharesGroup)
		state.Helpers = append(state.Helpers, described)
	}
	return state
}

func (p *groups) describeHelper(h *lease) recall.Helper {
	nearlyDone := h.hasBegun() && h.remainingSinceStart(p.s.now) <= min(h.predicted/2, longPartThreshold)
	return recall.Helper{Capacity: h.maxBlocks(), JoinedAt: h.grantedAt, NearlyDone: nearlyDone, Leaving: h.isCancelled()}
}

// describeGroup describes the group to which the helper belongs.
func (p *groups) describeGroup(helper *lease) recall.Group {
	j := helper.job
	g := recall.Group{Job: describeJob(j), Weight: j.tenant.limits.Weight, Blocks: j.SplitProfile.Blocks, Oversized: p.isOversized(j)}
	for _, l := range slices.Concat(j.leases, j.groupState.helpers) {
		if l.sharesGroup(helper) && !l.isCancelled() {
			g.Members++
			g.Capacity += l.maxBlocks()
		}
	}
	return g
}

func describeJob(j *job) recall.Job { return recall.Job{Tenant: j.Tenant, Class: int(j.Class)} }

// canFinishWithout reports whether the rest of a group has the memory to finish without a helper. urgent says that a
// consensus job wants the helper's device.
func (p *groups) canFinishWithout(helper *lease, urgent bool) bool {
	return p.describeGroup(helper).CanFinishWithout(p.describeHelper(helper), urgent)
}

// couldRecallFor reports whether the waiting job could get a device by the recall of this helper.
func (p *groups) couldRecallFor(j *job, helper *lease) bool {
	if helper.isCancelled() || helper.device.leaseCount() > 1 {
		return false
	}
	return recall.Waiting.Allows(describeJob(j), p.describeHelper(helper), p.describeGroup(helper)) && p.servesWaitingJob(helper, j)
}

// canDisplaceOwnHelper reports whether the queued job could get a device by the recall of a helper of its own tenant,
// which is possible even at the tenant's limit on devices.
func (p *groups) canDisplaceOwnHelper(j *job) bool {
	return j.queued && slices.ContainsFunc(p.s.devices, func(d *device) bool {
		h := helperOn(d)
		return h != nil && h.job.tenant == j.tenant && p.couldRecallFor(j, h)
	})
}
