package split

import (
	"cmp"
	"slices"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark/footprint"
)

// A split proof divides its committed rows into ranges, called shards, and each shard needs an owner that computes it.
// The coordinator chooses the owners at the start (AssignShards), and again for the shards of a lost owner (reassign).
// It chooses among the members, which are the participants that are in the group now. members[0] is the coordinator
// itself, which has no link, and the others are its helpers.
//
// The choice must balance the work without exhausting any member's memory:
//
//   - Work is counted in shards. A member should own shards in proportion to its share.
//   - Memory is counted in blocks. A block is a run of shards whose rows are extended together (blockOf). A member's
//     capacity is the number of blocks whose rows it can store.
//
// For example, 16 shards form the blocks 0-3, 4-7, 8-11 and 12-15, and a helper with a capacity of 1 owns shard 0.
// Shard 1 fits, because it is in the same block. Shard 4 overloads the helper, which must then recompute rows instead
// of storing them. With shards 0 and 4, it cannot take shard 8, because three blocks exceed the limit (Overload).

// Overload is the factor by which the blocks that a participant owns may exceed its capacity. The participant computes
// the rows of the excess blocks again when a step needs them.
const Overload = footprint.Overload

// AssignShards gives each shard its first owner. s is the coordinator's own state, which must be loaded. shares has each
// participant's number of shards by rank, and may be nil. In a takeover, which continues the proof of a lost
// coordinator, a shard stays with the participant that computed it last, so that its results are reused.
func (c *Coordinator) AssignShards(s *ParticipantState, shares []int) {
	self := c.members[0]
	c.state = s
	self.readyMessage = s.readyMessage()
	// Each helper answers its invitation with a ready message, which lists the shards that it still holds. A new proof
	// can start without those lists, but a takeover needs them, and any held shard is the sign of a takeover. A
	// coordinator without timeouts always waits for the lists.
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

// InitialShards returns the shards that AssignShards gives to a rank of a new group with the given shares.
func InitialShards(shares []int, rank int, plan shard.Plan) (shards []int) {
	if rank >= len(shares) {
		return nil
	}
	members, owners := make([]*member, len(shares)), make([]*member, 1<<plan.LogShards)
	for i, share := range shares {
		members[i] = &member{share: max(share, 1)}
	}
	assignRanges(members, owners)
	for i, owner := range owners {
		if owner == members[rank] {
			shards = append(shards, i)
		}
	}
	return shards
}

// reassign chooses an owner for one shard. The candidates are the first of these sets that is not empty. Helpers that
// are still joining are in none of them.
//
//  1. Members that can store the shard's rows, and need no warm-up.
//  2. Members that can store the shard's rows.
//  3. Members that can take the shard as an overload, and need no warm-up.
//  4. Members that can take the shard as an overload.
//
// The candidate with the least (shards+1)/share wins. For example, a member with 2 shards and a share of 2 (3/2) beats
// a member with 1 shard and a share of 1 (2/1).
//
// Without a candidate, an open group (one that helpers can join) leaves the shard unowned and waits for a new helper.
// Any other group fails with ErrTooFew.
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

// needsWarmUp reports whether m is a helper without shards that should first extend its rows in the background (a
// warm-up, see join.go). That applies once the proof of an open group is under way. As the least loaded member, such a
// helper would otherwise inherit all shards of a lost member, and the others would wait for its rows.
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
