package scheduler

import (
	"cmp"
	"slices"
	"time"
)

// This file divides the devices that no waiting job can use among the open groups (the running proofs that devices may
// join). Tenants share these devices by their weights, and a tenant's proofs share the tenant's portion equally. A
// device that one proof cannot use goes to the other proofs. A group's members are its coordinator and its helpers.
// Its time fraction is their predicted time for the proof, relative to the time of the coordinator alone.
//
// For example, tenant A has weight 2 and one proof, and tenant B has weight 2 and two proofs. The groups then have the
// weights 2, 1 and 1, so their quotas of 8 devices are 4, 2 and 2.

// groupQuota is an open group's fair share of the devices. All its sizes include the coordinator.
type groupQuota struct {
	*lease                 // the coordinator's lease
	weight         float64 // the tenant's weight, divided by the number of the tenant's groups
	size           int     // the current number of members
	quota, sizeMax int     // the fair number of members, and the most members that the group may have
}

// load returns the number of members per unit of weight. A fair division makes the loads of all groups about equal.
func (c *groupQuota) load(members int) float64 { return float64(members) / c.weight }

// computeQuotas divides the current members of the running groups, and the given number of idle devices, among those
// groups. running has the coordinators' leases. The result is sorted by current load, lowest first.
func (p *groups) computeQuotas(running []*lease, idle int) []*groupQuota {
	proofs := map[*tenant]int{}
	for _, l := range running {
		proofs[l.job.tenant]++
	}
	quotas, spare := make([]*groupQuota, len(running)), idle
	for i, l := range running {
		t, size := l.job.tenant, len(l.groupLeases())
		quotas[i] = &groupQuota{lease: l, weight: float64(t.limits.Weight) / float64(proofs[t]), size: size, quota: 1, sizeMax: p.sizeLimit(&l.job.Job)}
		// A proof that is about to end gains too little from more members, unless it is stuck for lack of memory.
		if l.timeLeft(p.s.now) < 2*gainMin && p.timeFractionOf(l) < stuckTimeFraction {
			quotas[i].sizeMax = size
		}
		spare += size - 1
	}
	// Every group keeps its coordinator. Each other device goes to the group whose load would be lowest after getting
	// it.
	for ; spare > 0; spare-- {
		var next *groupQuota
		for _, c := range quotas {
			// A tie goes to the group that is currently larger, so that no device moves needlessly.
			if c.quota < c.sizeMax && (next == nil || cmp.Or(cmp.Compare(c.load(c.quota+1), next.load(next.quota+1)), next.size-c.size) < 0) {
				next = c
			}
		}
		if next == nil {
			break
		}
		next.quota++
	}
	slices.SortStableFunc(quotas, func(a, b *groupQuota) int { return cmp.Compare(a.load(a.size), b.load(b.size)) })
	return quotas
}

// rebalanceGain returns Config.RebalanceGain, or its default.
func (c *Config) rebalanceGain() time.Duration { return cmp.Or(c.RebalanceGain, c.Lease) }

// rebalance recalls helpers (cancels their leases) from groups above their quota, for at most one group below its
// quota. The freed devices join that group in a later call of growGroups. The predicted gain must be at least
// rebalanceGain, and at least the cost to the groups that lose the helpers.
func (p *groups) rebalance(quotas []*groupQuota) {
	surplus := p.allSurplusHelpers(quotas)
	if len(surplus) == 0 {
		return
	}
	for _, c := range quotas {
		hasQuota := len(c.groupLeases()) >= c.quota
		justStarted := p.s.now.Sub(c.grantedAt) < joinDelay
		mustWait := p.s.now.Before(c.group.mayGrowAt) || p.s.now.Before(c.group.rebalancingUntil)
		if hasQuota || justStarted || mustWait {
			continue
		}
		g := p.bestGrowth(c.lease, devicesOf(surplus), c.quota)
		if g == nil {
			continue
		}
		gain := min(g.gain, p.gainOverWaiting(c, g, quotas))
		if gain < p.s.config.rebalanceGain() {
			continue
		}
		moved := slices.DeleteFunc(slices.Clone(surplus), func(h *lease) bool { return !slices.Contains(g.devices, h.device) })
		if p.costOfMove(moved, c.job) > gain {
			continue
		}
		c.group.rebalancingUntil = p.s.now.Add(p.s.config.rebalanceGain())
		for _, h := range moved {
			p.recallHelper(h, "another proof has less than its share of the devices")
			// Keep the old group from taking the device back, and lift the cooldown that recallHelper has just set.
			h.group.mayGrowAt = c.group.rebalancingUntil
			h.device.mayJoinAt = time.Time{}
		}
		return
	}
}

// gainOverWaiting predicts how much sooner a group ends if it grows now, instead of when the next split proof ends. The
// devices of a finished proof come at no cost, whereas a recalled helper loses its work.
func (p *groups) gainOverWaiting(c *groupQuota, g *growthPlan, quotas []*groupQuota) time.Duration {
	currentFraction := p.timeFractionOf(c.lease)
	if currentFraction >= stuckTimeFraction {
		return g.gain // The group lacks the memory to continue, so the whole gain counts.
	}
	wait := c.timeLeft(p.s.now)
	for _, other := range quotas {
		if other.size > 1 { // A proof on one device may belong to a stream of jobs that keeps the device.
			wait = min(wait, other.timeLeft(p.s.now))
		}
	}
	// Growing now helps only during the wait, of which it saves the fraction by which the group becomes faster.
	return clampDuration(float64(wait) * (1 - g.timeFraction/currentFraction))
}

// allSurplusHelpers returns the surplus helpers of all groups, beginning with the group that has the highest load.
func (p *groups) allSurplusHelpers(quotas []*groupQuota) (helpers []*lease) {
	for _, c := range slices.Backward(quotas) {
		helpers = append(helpers, p.surplusHelpers(c)...)
	}
	return helpers
}

// surplusHelpers returns the helpers that a group has beyond its quota, whose memory it does not need, and whose
// devices could join another group. The helper that joined last comes first.
func (p *groups) surplusHelpers(c *groupQuota) (helpers []*lease) {
	members := c.groupLeases()
	spare := c.spareBlocks() // the memory that the group can do without, in blocks of extended rows
	for _, h := range slices.Backward(members[1:]) {
		d := h.device
		isSurplus := len(members)-len(helpers) > c.quota && h.maxBlocks() <= spare
		staysUsable := p.s.isUsable(d) && !d.worker.isLeaving()
		hasNoOtherWork := d.leaseCount() == 1 && p.heldFor(d) == nil
		if isSurplus && staysUsable && hasNoOtherWork {
			helpers = append(helpers, h)
			spare -= h.maxBlocks()
		}
	}
	return helpers
}
