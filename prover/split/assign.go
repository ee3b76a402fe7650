package split

import (
	"cmp"
	"slices"

	"rpp-node/prover/stark/footprint"
)

// This file chooses the owner of each shard (a range of the committed rows), at the start and when an owner is lost.
// The choice balances two things. A member's share is its weight in the division of the shards. Its capacity is the
// number of blocks whose rows fit in its memory, where a block is a run of shards that are extended together (see
// blockOf). The members are the participants that are currently in the group. members[0] is the coordinator, which has
// no link, and the others are its helpers.

// Overload is the factor by which the blocks that a participant owns may exceed its capacity. The participant computes
// the rows of the excess blocks again when a step needs them.
const Overload = footprint.Overload

// AssignShards gives each shard an owner. s is the coordinator's own state, which must be loaded. shares has each
// participant's number of shards by rank, and may be nil. After a takeover from an earlier coordinator, a shard stays
// with the participant that computed it last.
func (c *Coordinator) AssignShards(s *ParticipantState, shares []int) {
	self := c.members[0]
	c.state = s
	self.readyMessage = s.readyMessage()
	// A member that already holds shards shows that this is a takeover. The helpers' answers to the invitation (their
	// ready messages) then say who holds which shard, so they are needed first. A coordinator without timeouts always
	// waits for them. Any other proof starts without them.
	if self.heldShards != nil || c.helperHoldsShards() || !c.clock.hasTimeouts() {
		c.awaitReadyMessages()
	}
	c.owners = make([]*member, s.Job.Shards())
	c.unrecordedMoves = make([]Move, s.Job.Shards())
	c.nextOwners = make([]*member, s.Job.Shards())
	c.setShares(shares)
	c.assignToLastHolders()
	// With Plan.Even, each shard has an equal part of the work on the quotient. Otherwise the first shards have the
	// quotient's rows, so ranges would divide the work unequally, and are used only if the caller has given shares.
	prefersRanges := shares != nil || s.Job.Plan.Even
	if prefersRanges && !c.resumed && c.hasAllMembers() {
		assignRanges(c.members, c.owners)
	}
	// Any remaining shards are assigned one by one, in effect round-robin.
	c.assignUnownedShards()
}

// hasAllMembers reports whether no helper has been lost.
func (c *Coordinator) hasAllMembers() bool { return len(c.members) == c.initialMemberCount }

// assignRanges fills byShard with one contiguous range for each member, in proportion to its share, because a range
// spans the fewest blocks. For example, the shares 2, 1, 1 divide eight shards into 0-3, 4-5 and 6-7.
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

// reassign gives a shard to the member that would then have the fewest shards relative to its share. It first considers
// the members that have the capacity for the shard's rows, and then those that the shard would overload. In each of
// these two passes, a member that needs a warm-up is the last choice.
//
// If the shard fits no member, an open group (one that helpers can join) leaves it without an owner and waits for a
// joiner. Any other group fails with ErrTooFew.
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
				// Compare (shards+1)/share of a and b, cross-multiplied to avoid a division.
				return cmp.Compare((1+len(c.shardsOf(a)))*b.share, (1+len(c.shardsOf(b)))*a.share)
			})
			return
		}
	}
	c.owners[shard] = nil
	if !c.isOpen() {
		c.owners[shard] = c.members[0] // It does not fit there either, and c.err ends the proof.
		c.err = cmp.Or(c.err, ErrTooFew)
	}
}

// needsWarmUp reports whether m is a helper without shards in a proof that is under way, and could extend its rows in
// the background before it owns any (a warm-up, see join.go). As the least loaded member, such a helper would otherwise
// inherit all shards of a lost member, and the others would wait for its rows.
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

// fits reports whether m's shards and the given shard together span at most loadFactor times m's capacity in blocks.
// loadFactor is 1 or Overload. A capacity of 0 is unlimited or not yet reported, so every shard fits. With Overload,
// every shard also fits a frugal coordinator.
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

// isFrugal reports whether m is a coordinator in frugal mode, which recomputes rows instead of storing them. It can own
// all shards, although it holds the rows of only a few.
func (c *Coordinator) isFrugal(m *member) bool { return m.link == nil && c.state.frugal }

// blockOf returns the block of a shard. A block is one coset of the extension, or one shard if there are fewer shards
// than cosets. With eight shards and a blow-up of 2, shards 0-3 form block 0 and shards 4-7 form block 1.
func (c *Coordinator) blockOf(shard int) int {
	j := c.state.Job
	return shard >> max(j.Plan.LogShards-j.Sys.FRI.LogBlowup, 0)
}

// shardsOf returns the shards that m owns, in ascending order. For nil, it returns the shards without an owner.
func (c *Coordinator) shardsOf(m *member) (shards []int) {
	for i, owner := range c.owners {
		if owner == m {
			shards = append(shards, i)
		}
	}
	return shards
}
