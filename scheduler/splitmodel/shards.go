package splitmodel

import (
	"cmp"
	"slices"
	"time"
)

// How long a split proof takes depends on which member of the group computes which shards (ranges of the proof's rows).
// This file models how the real coordinator in prover/engine/split decides that. Proof.Advance reaches it on three occasions:
//
//	the proof begins or resumes           assignInitialShards
//	a shard has no owner                  assignOwnerless, for example after a member has left
//	a helper is idle and below its Share  shardsToSteal, for example after it has joined late
//
// A member's Share is the number of shards that it should own, but memory may allow fewer. To work on a shard, a member
// must extend (compute the low-degree extension of) the whole block of consecutive shards around it, and only MaxBlocks
// blocks fit in its memory. With 16 shards in 4 blocks, Shares of 10 and 6 give one member shards 0 to 9, which lie in
// three blocks, and the other shards 10 to 15, which lie in two. If MaxBlocks is 2, the first member is overloaded: it
// must recompute blocks that it cannot keep.
//
// Stealing has a cost too. The thief first warms up: it extends the blocks of its new shards, and repeats the earlier
// steps' common work.

const (
	// A load limits the blocks of a member to a multiple of its MaxBlocks. At inMemoryLoad they all fit in memory. At
	// overloadFactor, the highest load, it recomputes those that do not.
	inMemoryLoad   = 1
	overloadFactor = 2
	// stealBackoffMin is the least time until a member that was late may take shards again.
	stealBackoffMin = 2 * time.Second
	// stealBackoffDoublingsMax limits how often that time is doubled.
	stealBackoffDoublingsMax = 16
)

// fits reports whether a member's shards, together with more, lie in at most load·MaxBlocks blocks.
func (p *Proof) fits(m *Member, more bitSet, load int) bool {
	return p.Fractions.blocksOf(m.owned|more).count() <= load*m.MaxBlocks
}

// setOwner makes a member the only owner of some shards.
func (p *Proof) setOwner(shards bitSet, to *Member) {
	for _, m := range p.members {
		m.owned &^= shards
	}
	to.owned |= shards
}

// assignInitialShards sorts the members by rank, and gives them their first shards. Shards that remain without an owner
// are left to assignOwnerless.
func (p *Proof) assignInitialShards() {
	p.shardsAssigned = true
	slices.SortFunc(p.members, func(a, b *Member) int { return cmp.Compare(a.Rank, b.Rank) })
	if p.mayHaveResults { // The proof resumes after an earlier coordinator.
		p.assignByEarlierResults()
	} else {
		p.assignByShare()
	}
}

// assignByEarlierResults gives each shard to the member that has computed it in the latest step, under the earlier
// coordinator. A shard without any result keeps its owner only if that owner is working on it now.
func (p *Proof) assignByEarlierResults() {
	for _, m := range p.members {
		m.owned &= m.task.shards | m.task.toExtend
	}
	for step := range proofSteps {
		for _, m := range p.members {
			p.setOwner(m.computed[step], m)
		}
	}
}

// assignByShare gives each member consecutive shards, in proportion to its Share, as far as its memory allows.
func (p *Proof) assignByShare() {
	totalShare := 0
	for _, m := range p.members {
		totalShare += m.Share
	}
	shareSoFar := 0
	for _, m := range p.members {
		from := shareSoFar * p.Fractions.Shards / totalShare
		shareSoFar += m.Share
		to := shareSoFar * p.Fractions.Shards / totalShare
		for i := from; i < to && p.fits(m, 1<<i, overloadFactor); i++ {
			m.owned |= 1 << i
		}
	}
}

// assignOwnerless gives out the shards that have no owner, and reports whether the members have the memory for all of them.
func (p *Proof) assignOwnerless() bool {
	orphans := p.Fractions.allShards()
	for _, m := range p.members {
		orphans &^= m.owned
	}
	for i := range orphans.all() {
		// Avoiding an overload matters most, and avoiding a member that must catch up comes second.
		const upToDate, catchingUp = false, true
		owner := cmp.Or(
			p.chooseOwner(i, inMemoryLoad, upToDate),
			p.chooseOwner(i, inMemoryLoad, catchingUp),
			p.chooseOwner(i, overloadFactor, upToDate),
			p.chooseOwner(i, overloadFactor, catchingUp),
		)
		if owner == nil {
			p.ownerlessSince = cmp.Or(p.ownerlessSince, p.now)
			return false
		}
		p.setOwner(1<<i, owner)
	}
	p.ownerlessSince = 0
	return true
}

// needsCatchUp reports whether a member would first have to catch up with a proof that is under way. Only an open group,
// which members can join late, is modelled with such members.
func (p *Proof) needsCatchUp(m *Member) bool {
	underWay := p.step > traceStep || p.foundResults
	isHelperWithoutShards := m != p.members[0] && m.owned == 0
	return p.Open && underWay && isHelperWithoutShards
}

// chooseOwner returns the member that would have the fewest shards, relative to its Share, after taking the shard, or
// nil. It considers only members for which the shard fits at the given load, and whose needsCatchUp equals catchingUp.
func (p *Proof) chooseOwner(shard, load int, catchingUp bool) (best *Member) {
	for _, m := range p.members {
		unavailable := m.joinedLate && !m.Device.Running()
		if unavailable || p.needsCatchUp(m) != catchingUp || !p.fits(m, 1<<shard, load) {
			continue
		}
		// Compare (1 + owned) / Share of the two members by cross-multiplication.
		if best == nil || (1+m.owned.count())*best.Share < (1+best.owned.count())*m.Share {
			best = m
		}
	}
	return best
}

// inheritedShards returns the shards that a member owns but whose blocks it has not extended, such as those of a member
// that has left. An idle member extends them in advance. The result is empty in the last step, and for an overloaded
// member.
func (p *Proof) inheritedShards(m *Member) bitSet {
	lacking := m.owned &^ p.Fractions.shardsOf(m.extended[traceStep])
	if lacking == 0 || p.step == QueryStep || !p.fits(m, 0, inMemoryLoad) {
		return 0
	}
	return lacking
}

// shardsToSteal chooses the shards that a helper below its Share is to steal from members above theirs.
func (p *Proof) shardsToSteal(m *Member) (taking bitSet) {
	shardsCanMove := p.Open && p.step < SettledStep
	if !shardsCanMove || m == p.members[0] || p.now < m.mayStealAt {
		return 0
	}
	if m.owned != 0 && p.step >= quotientStep { // Its own shards would wait for the warm-up.
		return 0
	}
	promised := p.allWarmingShards()
	for (m.owned | taking).count() < m.Share {
		best := p.nextShardToSteal(m, taking, promised)
		if best == 0 {
			break
		}
		taking |= best
	}
	return taking
}

// nextShardToSteal returns a set with one more shard for m to steal, or the empty set. It skips the shards that m is
// already taking, and those promised to a member that is warming up.
//
// Only a member that owns more than its Share gives up a shard. The best shard lies in a block that m has or needs
// anyway, because it costs no further extension. A shard in another block qualifies only if m has the memory for that
// block. Within either kind, the owner with the largest surplus gives up its last such shard.
func (p *Proof) nextShardToSteal(m *Member, taking, promised bitSet) bitSet {
	blocks := m.extended[traceStep] | p.Fractions.blocksOf(m.owned|taking)
	best, bestScore := bitSet(0), 0
	for _, owner := range p.members {
		spare := owner.owned &^ promised &^ taking
		// The score is the owner's surplus over its Share, once the moves that are already planned have happened.
		score := (spare | owner.warmingShards()).count() - owner.Share
		if owner == m || score <= 0 {
			continue
		}
		if near := spare & p.Fractions.shardsOf(blocks); near != 0 {
			spare, score = near, score+shardsMax // The bonus outweighs any surplus.
		} else if blocks.count() >= m.MaxBlocks {
			continue
		}
		if spare != 0 && score >= bestScore {
			best, bestScore = 1<<spare.last(), score
		}
	}
	return best
}

// allWarmingShards returns the shards for which members are warming up.
func (p *Proof) allWarmingShards() (shards bitSet) {
	for _, m := range p.members {
		shards |= m.warmingShards()
	}
	return shards
}

// backOffAfterLate keeps a member from stealing for a while, because another member has had to compute one of its
// shards. The delay is stealBackoffMin plus the member's time for one shard, doubled for each earlier back-off.
func (m *Member) backOffAfterLate() {
	if now := m.proof.now; now >= m.mayStealAt {
		timePerShard := m.Whole / time.Duration(m.Fractions.Shards)
		delay := (stealBackoffMin + timePerShard) << min(m.lateCount, stealBackoffDoublingsMax)
		m.mayStealAt = now + delay
		m.lateCount++
	}
}
