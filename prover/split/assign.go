package split

import (
	"cmp"
	"slices"

	"rpp-node/prover/stark/footprint"
)

// Overload is the factor by which a participant's blocks may exceed its capacity.
const Overload = footprint.Overload

// AssignShards gives each shard an owner. shares, unless it is nil, has each participant's number of shards, starting
// with the coordinator. After an earlier coordinator, a shard stays with the participant that has computed it last.
func (c *Coordinator) AssignShards(s *ParticipantState, shares []int) {
	self := c.members[0]
	c.state = s
	self.readyMessage = s.readyMessage()
	if self.heldShards != nil || c.helperHoldsShards() || !c.clock.hasTimeouts() {
		c.awaitReadyMessages()
	}
	c.owners = make([]*member, s.Job.Shards())
	c.unrecordedMoves = make([]Move, s.Job.Shards())
	c.nextOwners = make([]*member, s.Job.Shards())
	c.setShares(shares)
	c.assignToLastHolders()
	prefersRanges := shares != nil || s.Job.Plan.Even
	if prefersRanges && !c.resumed && c.hasAllMembers() {
		assignRanges(c.members, c.owners)
	}
	// Without an even plan, the first shards have the quotient's rows, so the shards are assigned round-robin.
	c.assignUnownedShards()
}

// hasAllMembers reports whether no helper has been lost.
func (c *Coordinator) hasAllMembers() bool { return len(c.members) == c.initialMemberCount }

// assignRanges gives each member a range of shards in proportion to its share. A range spans the fewest blocks.
func assignRanges(members, byShard []*member) {
	total, sum, from := 0, 0, 0
	for _, m := range members {
		total += m.share
	}
	for _, m := range members {
		sum += m.share
		for to := sum * len(byShard) / total; from < to; from++ {
			byShard[from] = m
		}
	}
}

// reassign gives a shard to the least loaded member, and prefers members that have the capacity for its rows. A cold
// member is the last choice at each load. If the shard fits no member, an open group waits for a joiner, and any other group fails.
func (c *Coordinator) reassign(shard int) {
	for _, loadFactor := range [...]int{1, Overload} {
		candidates := slices.DeleteFunc(slices.Clone(c.members), func(m *member) bool {
			return m.joining || !c.fits(m, shard, loadFactor)
		})
		if warm := slices.DeleteFunc(slices.Clone(candidates), c.needsWarmUp); len(warm) > 0 {
			candidates = warm
		}
		if len(candidates) > 0 {
			c.owners[shard] = slices.MinFunc(candidates, func(a, b *member) int {
				return cmp.Compare((1+len(c.shardsOf(a)))*b.share, (1+len(c.shardsOf(b)))*a.share)
			})
			return
		}
	}
	c.owners[shard] = nil
	if !c.isOpen() {
		c.owners[shard] = c.members[0]
		c.err = cmp.Or(c.err, ErrTooFew)
	}
}

// needsWarmUp reports whether a member would have to catch up with a proof that is under way, and can instead do so by a warm-up.
// Such a member owns no shard, so it would inherit all shards of a lost member, and the others would wait for its rows.
func (c *Coordinator) needsWarmUp(m *member) bool {
	isUnderWay := c.resumed || len(c.finishedSteps) > 0
	canWarmUp := c.isOpen() && m.link != nil
	return isUnderWay && canWarmUp && !slices.Contains(c.owners, m)
}

// reassignExcessShards reassigns the shards for which a member has no memory. This is needed because shards are assigned
// before a helper has reported its capacity.
func (c *Coordinator) reassignExcessShards(m *member) {
	for _, i := range slices.Backward(c.shardsOf(m)) {
		if !c.fits(m, i, Overload) {
			c.reassign(i)
		}
	}
}

// fits reports whether a member's shards and the given shard span at most load times its capacity in blocks.
func (c *Coordinator) fits(m *member, shard, loadFactor int) bool {
	if loadFactor == Overload && c.isFrugal(m) {
		return true
	}
	blocks := map[int]bool{}
	for _, i := range append(c.shardsOf(m), shard) {
		blocks[c.blockOf(i)] = true
	}
	return m.capacity == 0 || len(blocks) <= loadFactor*m.capacity
}

// isFrugal reports whether a member can own all shards, although it holds the rows of only a few.
func (c *Coordinator) isFrugal(m *member) bool { return m.link == nil && c.state.frugal }

func (c *Coordinator) blockOf(shard int) int {
	j := c.state.Job
	return shard >> max(j.Plan.LogShards-j.Sys.FRI.LogBlowup, 0)
}

func (c *Coordinator) shardsOf(m *member) (shards []int) {
	for i, owner := range c.owners {
		if owner == m {
			shards = append(shards, i)
		}
	}
	return shards
}
