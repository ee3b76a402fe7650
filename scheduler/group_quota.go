package scheduler

import (
	"cmp"
	"slices"
	"time"
)

// The open groups share the devices that no waiting job can use. Tenants share them by their weights, and a tenant's
// proofs share its part equally. A device that a proof cannot use goes to the other proofs.

// groupQuota is an open group's right to devices.
type groupQuota struct {
	*lease                 // its coordinator
	weight         float64 // its part of its tenant's weight
	size           int     // its present members
	quota, sizeMax int     // the members that are its fair share, and the members that its limits allow
}

func (c *groupQuota) load(members int) float64 { return float64(members) / c.weight }

// computeQuotas divides the members of the running groups and so many idle devices among those groups. It returns the groups
// with the fewest members for their weights first.
func (p *groups) computeQuotas(running []*lease, idle int) []*groupQuota {
	proofs := map[*tenant]int{}
	for _, l := range running {
		proofs[l.job.tenant]++
	}
	quotas, spare := make([]*groupQuota, len(running)), idle
	for i, l := range running {
		t, size := l.job.tenant, len(l.groupLeases())
		quotas[i] = &groupQuota{lease: l, weight: float64(t.limits.Weight) / float64(proofs[t]), size: size, quota: 1, sizeMax: p.sizeLimit(&l.job.Job)}
		if l.timeLeft(p.s.now) < 2*gainMin && p.timeFractionOf(l) < stuckTimeFraction {
			quotas[i].sizeMax = size
		}
		spare += size - 1
	}
	for ; spare > 0; spare-- {
		var next *groupQuota
		for _, c := range quotas {
			// Of two equal groups, the group that already has the device keeps it.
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

func (c *Config) rebalanceGain() time.Duration { return cmp.Or(c.RebalanceGain, c.Lease) }

// rebalance recalls helpers of groups above their quota for one group below its quota. The helpers join that group in a
// later review. The gain must be worth more than the delay of their present groups.
func (p *groups) rebalance(quotas []*groupQuota) {
	surplus := p.allSurplusHelpers(quotas)
	if len(surplus) == 0 {
		return
	}
	for _, c := range quotas {
		if len(c.groupLeases()) >= c.quota || p.s.now.Sub(c.grantedAt) < joinDelay || p.s.now.Before(c.group.mayGrowAt) || p.s.now.Before(c.group.rebalancingUntil) {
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
			h.group.mayGrowAt = c.group.rebalancingUntil
			h.device.mayJoinAt = time.Time{}
		}
		return
	}
}

// gainOverWaiting predicts how much sooner a group ends if it grows now, instead of when the next split ends. That
// split's devices come at no cost, whereas a recalled helper loses its work.
func (p *groups) gainOverWaiting(c *groupQuota, g *growthPlan, quotas []*groupQuota) time.Duration {
	share := p.timeFractionOf(c.lease)
	if share >= stuckTimeFraction {
		return g.gain
	}
	wait := c.timeLeft(p.s.now)
	for _, other := range quotas {
		if other.size > 1 { // A proof on one device may belong to a stream of jobs that keeps the device.
			wait = min(wait, other.timeLeft(p.s.now))
		}
	}
	return clampDuration(float64(wait) * (1 - g.timeFraction/share))
}

// allSurplusHelpers returns the surplus of all groups, beginning with the group that has the most members for its weight.
func (p *groups) allSurplusHelpers(quotas []*groupQuota) (helpers []*lease) {
	for _, c := range slices.Backward(quotas) {
		helpers = append(helpers, p.surplusHelpers(c)...)
	}
	return helpers
}

// surplusHelpers returns the helpers that a group has beyond its quota and can do without, beginning with the latest.
func (p *groups) surplusHelpers(c *groupQuota) (helpers []*lease) {
	members := c.groupLeases()
	spare := c.spareBlocks()
	for _, h := range slices.Backward(members[1:]) {
		d := h.device
		if len(members)-len(helpers) > c.quota && h.maxBlocks() <= spare && d.leaseCount() == 1 && p.s.isUsable(d) && !d.worker.isLeaving() && p.heldFor(d) == nil {
			helpers = append(helpers, h)
			spare -= h.maxBlocks()
		}
	}
	return helpers
}
