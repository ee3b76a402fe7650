package splitmodel

import (
	"cmp"
	"slices"
	"time"
)

// A model of how a coordinator gives out the shards, and moves them when its group changes.

const (
	// overload is how many times its room a participant may own.
	overload = 2
	// regainAfter is the least time until a member that was late may take shards again.
	regainAfter = 2 * time.Second
)

// fits reports whether a member's shards and some more lie in at most so many times the blocks that it has room for.
func (p *Proof) fits(m *Member, more set, load int) bool {
	return p.Fractions.blocksOf(m.owned|more).count() <= load*m.MaxBlocks
}

// give makes a member the only owner of some shards.
func (p *Proof) give(shards set, to *Member) {
	for _, m := range p.members {
		m.owned &^= shards
	}
	to.owned |= shards
}

// allot gives each member consecutive shards. After an earlier coordinator, each shard stays with the member that has computed it last.
func (p *Proof) allot() {
	p.allotted = true
	slices.SortFunc(p.members, func(a, b *Member) int { return cmp.Compare(a.Rank, b.Rank) })
	if p.resumes {
		for _, m := range p.members {
			m.owned &= m.task.shards | m.task.further
		}
		for step := range proofSteps {
			for _, m := range p.members {
				p.give(m.made[step], m)
			}
		}
		return
	}
	total, sum := 0, 0
	for _, m := range p.members {
		total += m.Share
	}
	for _, m := range p.members {
		from := sum * p.Fractions.Shards / total
		sum += m.Share
		for i := from; i < sum*p.Fractions.Shards/total && p.fits(m, 1<<i, overload); i++ {
			m.owned |= 1 << i
		}
	}
}

// assignOrphans gives out the shards that have no owner, and reports whether the members have the memory for all of them.
func (p *Proof) assignOrphans() bool {
	orphans := p.Fractions.everyShard()
	for _, m := range p.members {
		orphans &^= m.owned
	}
	for i := range orphans.all() {
		owner := cmp.Or(p.newOwner(i, 1, false), p.newOwner(i, 1, true), p.newOwner(i, overload, false), p.newOwner(i, overload, true))
		if owner == nil {
			p.short = cmp.Or(p.short, p.now)
			return false
		}
		p.give(1<<i, owner)
	}
	p.short = 0
	return true
}

// cold reports whether a member would first have to catch up with a proof that is under way.
func (p *Proof) cold(m *Member) bool {
	underWay := p.step > traceStep || p.resumed
	return p.Open && underWay && m != p.members[0] && m.owned == 0
}

// newOwner returns the member that has least to do among the cold or the other members that can own a shard at that load, or nil.
func (p *Proof) newOwner(shard, load int, cold bool) (best *Member) {
	for _, m := range p.members {
		if m.joins && !m.Device.Running() || p.cold(m) != cold {
			continue
		}
		if p.fits(m, 1<<shard, load) && (best == nil || (1+m.owned.count())*best.Share < (1+best.owned.count())*m.Share) {
			best = m
		}
	}
	return best
}

// inheritedShards returns the shards of a member whose rows it lacks, if it has room for them.
func (p *Proof) inheritedShards(m *Member) set {
	lacking := m.owned &^ p.Fractions.shardsOf(m.extended[traceStep])
	if lacking == 0 || p.step == QueryStep || !p.fits(m, 0, 1) {
		return 0
	}
	return lacking
}

// spareShards chooses the shards that a helper below its share is to take. It prefers the blocks that the helper has, and
// otherwise the last shard of the member that is furthest above its share.
func (p *Proof) spareShards(m *Member) (taking set) {
	if !p.Open || m == p.members[0] || p.step >= SettledStep || p.now < m.regainAt {
		return 0
	}
	if m.owned != 0 && p.step >= quotientStep { // Its own shards would wait for the warm-up.
		return 0
	}
	promised := p.promised()
	for (m.owned | taking).count() < m.Share {
		blocks := m.extended[0] | p.Fractions.blocksOf(m.owned|taking)
		best, bestScore := set(0), 0
		for _, owner := range p.members {
			spare := owner.owned &^ promised &^ taking
			score := (spare | owner.wanted()).count() - owner.Share
			if owner == m || score <= 0 {
				continue
			}
			if near := spare & p.Fractions.shardsOf(blocks); near != 0 {
				spare, score = near, score+shardsMost
			} else if blocks.count() >= m.MaxBlocks {
				continue
			}
			if spare != 0 && score >= bestScore {
				best, bestScore = 1<<spare.last(), score
			}
		}
		if best == 0 {
			break
		}
		taking |= best
	}
	return taking
}

// promised returns the shards for which members are warming up.
func (p *Proof) promised() (shards set) {
	for _, m := range p.members {
		shards |= m.wanted()
	}
	return shards
}

// wasLate keeps a member from taking shards for a while, because another member has had to compute one of its shards.
func (m *Member) wasLate() {
	if now := m.proof.now; now >= m.regainAt {
		m.regainAt = now + (regainAfter+m.Whole/time.Duration(m.Fractions.Shards))<<min(m.lapses, 16)
		m.lapses++
	}
}
