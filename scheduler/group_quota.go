package scheduler

import (
	"cmp"
	"slices"
	"time"
)

// The open groups share the devices that no waiting job can use. Tenants share them by their weights, and a tenant's
// proofs share its part equally. A device that a proof cannot use goes to the other proofs.

// claim is an open group's right to devices.
type claim struct {
	*lease              // its coordinator
	weight      float64 // its part of its tenant's weight
	size        int     // its present members
	quota, most int     // the members that are its fair share, and the members that its limits allow
}

func (c *claim) load(members int) float64 { return float64(members) / c.weight }

// claims divides the members of the running groups and so many idle devices among those groups. It returns the groups
// with the fewest members for their weights first.
func (p *groups) claims(running []*lease, idle int) []*claim {
	proofs := map[*tenant]int{}
	for _, l := range running {
		proofs[l.job.tenant]++
	}
	claims, spare := make([]*claim, len(running)), idle
	for i, l := range running {
		t, size := l.job.tenant, len(l.groupLeases())
		claims[i] = &claim{lease: l, weight: float64(t.limits.Weight) / float64(proofs[t]), size: size, quota: 1, most: p.sizeLimit(&l.job.Job)}
		if l.timeLeft(p.s.now) < 2*gainMin && p.shareOf(l) < stuckShare {
			claims[i].most = size
		}
		spare += size - 1
	}
	for ; spare > 0; spare-- {
		var next *claim
		for _, c := range claims {
			// Of two equal groups, the group that already has the device keeps it.
			if c.quota < c.most && (next == nil || cmp.Or(cmp.Compare(c.load(c.quota+1), next.load(next.quota+1)), next.size-c.size) < 0) {
				next = c
			}
		}
		if next == nil {
			break
		}
		next.quota++
	}
	slices.SortStableFunc(claims, func(a, b *claim) int { return cmp.Compare(a.load(a.size), b.load(b.size)) })
	return claims
}

func (c *Config) rebalanceGain() time.Duration { return cmp.Or(c.RebalanceGain, c.Lease) }

// rebalance recalls helpers of groups above their quota for one group below its quota. The helpers join that group in a
// later review. The gain must be worth more than the delay of their present groups.
func (p *groups) rebalance(claims []*claim) {
	surplus := p.surplusOf(claims)
	if len(surplus) == 0 {
		return
	}
	for _, c := range claims {
		if len(c.groupLeases()) >= c.quota || p.s.now.Sub(c.grantedAt) < joinAfter || p.s.now.Before(c.group.mayGrowAt) || p.s.now.Before(c.group.rebalancingUntil) {
			continue
		}
		g := p.bestGrowth(c.lease, devicesOf(surplus), c.quota)
		if g == nil {
			continue
		}
		gain := min(g.gain, p.gainOverWaiting(c, g, claims))
		if gain < p.s.config.rebalanceGain() {
			continue
		}
		moved := slices.DeleteFunc(slices.Clone(surplus), func(h *lease) bool { return !slices.Contains(g.devices, h.device) })
		if p.priceOfMove(moved, c.job) > gain {
			continue
		}
		c.group.rebalancingUntil = p.s.now.Add(p.s.config.rebalanceGain())
		for _, h := range moved {
			p.recall(h, "another proof has less than its share of the devices")
			h.group.mayGrowAt = c.group.rebalancingUntil
			h.device.mayJoinAt = time.Time{}
		}
		return
	}
}

// gainOverWaiting predicts how much sooner a group ends if it grows now, instead of when the next split ends. That
// split's devices come at no cost, whereas a recalled helper loses its work.
func (p *groups) gainOverWaiting(c *claim, g *growth, claims []*claim) time.Duration {
	share := p.shareOf(c.lease)
	if share >= stuckShare {
		return g.gain
	}
	wait := c.timeLeft(p.s.now)
	for _, other := range claims {
		if other.size > 1 { // A proof on one device may belong to a stream of jobs that keeps the device.
			wait = min(wait, other.timeLeft(p.s.now))
		}
	}
	return clampDuration(float64(wait) * (1 - g.timeFraction/share))
}

// surplusOf returns the surplus of all groups, beginning with the group that has the most members for its weight.
func (p *groups) surplusOf(claims []*claim) (helpers []*lease) {
	for _, c := range slices.Backward(claims) {
		helpers = append(helpers, p.surplus(c)...)
	}
	return helpers
}

// surplus returns the helpers that a group has beyond its quota and can do without, beginning with the latest.
func (p *groups) surplus(c *claim) (helpers []*lease) {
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
