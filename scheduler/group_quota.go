package scheduler

import (
	"cmp"
	"slices"
	"time"
)

// Devices that no waiting job can use may join running proofs as helpers. Without a rule, the first proof would take
// them all and keep them. This file gives each proof's group (its coordinator and its helpers) a quota, which is its
// fair number of members. Tenants share the devices by their weights, and a tenant's proofs share its portion equally.
//
// For example, tenant A has weight 2 and one proof, and tenant B has weight 2 and two proofs. The groups then have the
// weights 2, 1 and 1, so their quotas of 8 devices are 4, 2 and 2.
//
// A quota is not a limit. growGroups periodically fills each group up to its quota with idle devices, and offers the
// rest to any group that can use them. It then calls rebalance, which takes helpers from groups above their quota if
// that is worth the lost work. A job that is about to start uses the quotas too (recallCandidates).
//
// Gains are predicted from a group's time fraction: its time for the proof, divided by that of the coordinator alone. A
// group that is twice as fast has 0.5. The special value stuckTimeFraction means that it lacks the memory to continue.

// groupQuota is an open group's fair share of the devices. All its sizes include the coordinator.
type groupQuota struct {
	*lease                 // the coordinator's lease
	weight         float64 // the tenant's weight, divided by the number of the tenant's groups
	size           int     // the current number of members
	quota, sizeMax int     // the fair number of members, and the most members that the group may have
}

// load returns the number of members per unit of weight. A fair division makes the loads of all groups about equal.
func (q *groupQuota) load(members int) float64 { return float64(members) / q.weight }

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
		for _, q := range quotas {
			// A tie goes to the group that is currently larger, so that no device moves needlessly.
			if q.quota < q.sizeMax && (next == nil || cmp.Or(cmp.Compare(q.load(q.quota+1), next.load(next.quota+1)), next.size-q.size) < 0) {
				next = q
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

// rebalance looks for one group below its quota, and frees devices for it by recalling surplus helpers of other groups,
// that is, by cancelling their leases. The devices join the group in a later call of growGroups.
//
// A recalled helper loses its work, so the move must pay: the predicted gain must be at least rebalanceGain, and at
// least the cost to the groups that lose the helpers (costOfMove).
func (p *groups) rebalance(quotas []*groupQuota) {
	surplus := p.allSurplusHelpers(quotas)
	if len(surplus) == 0 {
		return
	}
	for _, q := range quotas {
		hasQuota := len(q.groupLeases()) >= q.quota
		justStarted := p.s.now.Sub(q.grantedAt) < joinDelay
		mustWait := p.s.now.Before(q.group.mayGrowAt) || p.s.now.Before(q.group.rebalancingUntil)
		if hasQuota || justStarted || mustWait {
			continue
		}
		g := p.bestGrowth(q.lease, devicesOf(surplus), q.quota)
		if g == nil {
			continue
		}
		gain := min(g.gain, p.gainOverWaiting(q, g, quotas))
		if gain < p.s.config.rebalanceGain() {
			continue
		}
		moved := slices.DeleteFunc(slices.Clone(surplus), func(h *lease) bool { return !slices.Contains(g.devices, h.device) })
		if p.costOfMove(moved, q.job) > gain {
			continue
		}
		q.group.rebalancingUntil = p.s.now.Add(p.s.config.rebalanceGain())
		for _, h := range moved {
			p.recallHelper(h, "another proof has less than its share of the devices")
			// Keep the old group from taking the device back, and lift the cooldown that recallHelper has just set.
			h.group.mayGrowAt = q.group.rebalancingUntil
			h.device.mayJoinAt = time.Time{}
		}
		return
	}
}

// gainOverWaiting predicts how much sooner a group ends if it grows now, instead of waiting until the next split proof
// ends and frees its devices at no cost. If that wait is 10 s, and growing lowers the time fraction from 0.5 to 0.25,
// the work of those 10 s takes 5 s, so the gain is 5 s.
func (p *groups) gainOverWaiting(q *groupQuota, g *growthPlan, quotas []*groupQuota) time.Duration {
	currentFraction := p.timeFractionOf(q.lease)
	if currentFraction >= stuckTimeFraction {
		return g.gain // The group lacks the memory to continue, so the whole gain counts.
	}
	wait := q.timeLeft(p.s.now)
	for _, other := range quotas {
		if other.size > 1 { // A proof on one device may belong to a stream of jobs that keeps the device.
			wait = min(wait, other.timeLeft(p.s.now))
		}
	}
	return clampDuration(float64(wait) * (1 - g.timeFraction/currentFraction))
}

// allSurplusHelpers returns the surplus helpers of all groups, beginning with the group that has the highest load.
func (p *groups) allSurplusHelpers(quotas []*groupQuota) (helpers []*lease) {
	for _, q := range slices.Backward(quotas) {
		helpers = append(helpers, p.surplusHelpers(q)...)
	}
	return helpers
}

// surplusHelpers returns the helpers that a group has beyond its quota, whose memory it does not need, and whose
// devices could join another group. The helper that joined last comes first.
func (p *groups) surplusHelpers(q *groupQuota) (helpers []*lease) {
	members := q.groupLeases()
	spare := q.spareBlocks() // the memory that the group can do without, in the unit of maxBlocks
	for _, h := range slices.Backward(members[1:]) {
		d := h.device
		isSurplus := len(members)-len(helpers) > q.quota && h.maxBlocks() <= spare
		staysUsable := p.s.isUsable(d) && !d.worker.isLeaving()
		hasNoOtherWork := d.leaseCount() == 1 && p.heldFor(d) == nil
		if isSurplus && staysUsable && hasNoOtherWork {
			helpers = append(helpers, h)
			spare -= h.maxBlocks()
		}
	}
	return helpers
}
