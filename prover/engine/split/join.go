package split

import (
	"cmp"
	"slices"
	"time"
)

// A proof that began on few machines should get faster when another machine becomes free. The difficulty is that the
// newcomer must first extend its rows (compute their low-degree extension), and the proof should not wait for that. So
// the newcomer prepares in the background, while the others go on, and takes over their work only when it is ready.
//
// The members of a group are a coordinator and its helpers. The group is open if further helpers, the joiners, can
// enter while it proves. The rows are divided into ranges, called shards. Each shard is computed by its owner, and a
// member's share is the number of shards that it should own.
//
// For each step of the proof, the coordinator has a barrier, which collects the results of all shards. Its method
// dispatch sends requests (calls) to idle members. A helper with no other work and fewer shards than its share normally
// gets a warm-up call, and the shards move to it in three stages:
//
//  1. Reserved: planWarmUp picks shards of members that own more than their share, and marks them in nextOwners.
//  2. Warming up: the helper extends the rows of these shards, and computes the current step for the last of them. The
//     old owners go on computing all of them.
//  3. Owned: the helper answers, and finishWarmUp makes it the owner. If its rows are out of date by then, the
//     reservation is dropped instead.
//
// For example, a coordinator C owns eight shards when J joins, and each gets a share of 4. J extends the rows of shards
// 4 to 7, and answers with the result of shard 7:
//
//	                   owners     nextOwners
//	J has joined       CCCCCCCC   --------
//	J warms up         CCCCCCCC   ----JJJJ
//	J has answered     CCCCJJJJ   --------
//
// From the step shard.Reduce on, moving a shard would cost more than it saves. The shards are then pinned: a warm-up no
// longer changes their owners.
//
// A helper that has lost its shards by being late regains shards through a warm-up too, after a back-off.

const (
	// minBackoff is the least time until a member that was late may warm up again; see markLate.
	minBackoff = 2 * time.Second
	// A group that lacks the memory for all shards waits for a joiner for half as long as the proof has run, but at
	// least joinWaitMin and at most joinWaitMax.
	joinWaitMin = 5 * time.Second
	joinWaitMax = 20 * time.Second
	// joinerLoadTimeout extends that wait while a joiner has connected but not answered the invitation. The joiner may
	// still have to get gigabytes of traces or preprocessed values.
	joinerLoadTimeout = time.Hour
)

// isOpen reports whether helpers can join the proof.
func (c *Coordinator) isOpen() bool { return c.listener != nil }

// joins returns the channel of the joiners, or nil.
func (c *Coordinator) joins() <-chan Joiner {
	if !c.isOpen() {
		return nil
	}
	return c.listener.Joins
}

// admit adds a joiner to the members and invites it. The joiner gets no shards before it has answered. If its rank is
// in use, admit closes its stream instead.
func (c *Coordinator) admit(j Joiner) {
	at, taken := slices.BinarySearchFunc(c.members, j.Rank, func(m *member, rank int) int { return m.rank - rank })
	if taken {
		_ = j.Stream.Close() // The other end notices.
		return
	}
	m := &member{rank: j.Rank, link: &Link{Stream: j.Stream}, joining: true}
	c.members = slices.Insert(c.members, at, m)
	c.setShares(j.Shares)
	c.invite(m)
}

// setShares sets the members' shares from a list by rank. A member beyond the end of the list keeps its share. Every
// share is raised to at least 1.
func (c *Coordinator) setShares(shares []int) {
	for _, m := range c.members {
		if m.rank < len(shares) {
			m.share = shares[m.rank]
		}
		m.share = max(m.share, 1)
	}
}

// planWarmUp reserves further shards for an idle helper, and fills r with the warm-up request. It returns the reserved
// shards, whose rows the helper is to extend. It leaves r without shards if the helper should not warm up.
func (b *barrier) planWarmUp(r *call) (reserved []int) {
	m := r.member
	isCoordinator := m.link == nil
	if !b.isOpen() || isCoordinator || b.clock.now().Before(m.backoffUntil) {
		return nil
	}
	// Pinned shards cannot be reserved, but a new helper can still help with grinding (the proof of work), which needs
	// no rows. To qualify, it must have answered one request, so it gets a warm-up for the last shard.
	if b.shardsPinned {
		if b.isGrinding && !m.hasLoadedTraces {
			r.shards = []int{len(b.owners) - 1}
			r.isWarmUp = true
		}
		return nil
	}
	// Once the quotient's chunks exist, little work is left to share, and a helper's own shards would wait for its
	// warm-up. Only a helper without shards still warms up.
	if b.hasChunks && slices.Contains(b.owners, m) {
		return nil
	}
	reserved = b.reserveUpToShare(m)
	if reserved != nil {
		r.shards = reserved[len(reserved)-1:] // The request asks for the result of only the last shard.
		r.isWarmUp = true
	}
	return reserved
}

// reserveUpToShare reserves shards for m until it has its share or none is available. It returns them in ascending
// order, or nil if there are none.
func (b *barrier) reserveUpToShare(m *member) (reserved []int) {
	for len(b.shardsOf(m))+len(reserved) < m.share {
		i := b.pickSurplusShard(m, reserved)
		if i < 0 {
			break
		}
		b.nextOwners[i] = m
		reserved = append(reserved, i)
	}
	slices.Sort(reserved)
	return reserved
}

// pickSurplusShard returns one more shard for m, which has already reserved those in taking, or -1 if there is none.
// The candidates are the unreserved shards of other members that are above their share. In order, it prefers:
//
//  1. A shard in a block that m already has. A block is a run of shards whose rows are extended together. A further
//     block is allowed only within m's capacity.
//  2. A shard of the owner that is furthest above its share.
//  3. The shard with the highest index.
func (c *Coordinator) pickSurplusShard(m *member, taking []int) int {
	shardCounts := map[*member]int{} // as they will be when all warm-ups have succeeded
	blocks := m.blocksIncluding(c, taking)
	for i, owner := range c.owners {
		shardCounts[cmp.Or(c.nextOwners[i], owner)]++
	}
	best, bestScore := -1, 0
	for i, owner := range slices.Backward(c.owners) {
		isAvailable := owner != nil && owner != m && c.nextOwners[i] == nil
		if !isAvailable || shardCounts[owner] <= owner.share {
			continue
		}
		score := shardCounts[owner] - owner.share
		if blocks[c.blockOf(i)] {
			score += len(c.owners) // This outweighs any surplus.
		} else if m.capacity > 0 && len(blocks) >= m.capacity {
			continue
		}
		if score > bestScore {
			best = i
			bestScore = score
		}
	}
	return best
}

// blocksIncluding returns the blocks of the shards that m owns or has ever been asked for, and of extraShards.
func (m *member) blocksIncluding(c *Coordinator, extraShards []int) map[int]bool {
	blocks := map[int]bool{}
	for _, i := range slices.Concat(m.requestedShards, c.shardsOf(m), extraShards) {
		blocks[c.blockOf(i)] = true
	}
	return blocks
}

// finishWarmUp ends the reservations of a warm-up, and makes its member the owner of the shards, unless the call has
// failed or the shards are pinned. A warm-up extends only the commitments whose inputs were known when it began. If the
// lookup columns or the quotient have become known since, the member lacks their rows, so it gets no shards and must
// warm up again.
func (c *Coordinator) finishWarmUp(r *call) {
	hasCurrentRows := r.barrier.step.extendable == c.extendable
	canMove := r.err == nil && hasCurrentRows && !c.shardsPinned
	for i, m := range c.nextOwners {
		if m != r.member {
			continue
		}
		c.nextOwners[i] = nil
		if canMove && c.owners[i] != m {
			c.owners[i] = m
			c.unrecordedMoves[i] = Stolen
		}
	}
}

// keepWithOldOwners is called at the end of a warm-up, before the reserved shards change their owner. It leaves their
// work for the current step with the old owners that have their rows. The joiner would otherwise compute all these
// shards in turn, while the old owners are idle.
func (b *barrier) keepWithOldOwners(joiner *member) {
	if b.shardsPinned {
		return
	}
	for i, owner := range b.owners {
		wouldMove := b.nextOwners[i] == joiner && b.assigned[i] == nil
		if wouldMove && owner != nil && b.hasBlock(owner, i) {
			b.assigned[i] = owner
		}
	}
}

// takeUnstartedShard finds work for an idle member that has no pending shards, unless the shards are pinned. It takes
// back the last of the member's own shards that is assigned to another member but not yet begun. A shard that
// keepWithOldOwners has held back thus goes to whichever of its old and its new owner is idle first.
func (b *barrier) takeUnstartedShard(m *member) {
	if b.shardsPinned || b.pendingShards(m) != nil {
		return
	}
	for _, i := range slices.Backward(b.shardsOf(m)) {
		if !b.done[i] && !b.isComputing(b.assignee(i), i) {
			b.assigned[i] = m
			return
		}
	}
}

// markLate starts a back-off for a member from which a shard had to be taken, unless it is already backing off. Each
// earlier back-off doubles the length. m may be nil.
func (c *Coordinator) markLate(m *member) {
	const doublingsMax = 16 // prevents an overflow
	now := c.clock.now()
	if m == nil || now.Before(m.backoffUntil) {
		return
	}
	firstBackoff := minBackoff + m.timePerShard
	m.backoffUntil = now.Add(firstBackoff << min(m.lateCount, doublingsMax))
	m.lateCount++
}

// assignUnownedShards tries to assign the shards that have no owner.
func (c *Coordinator) assignUnownedShards() {
	for _, i := range c.shardsOf(nil) {
		c.reassign(i)
	}
}

// stopPollInterval is how often a coordinator that waits for a joiner calls checkStop.
const stopPollInterval = 50 * time.Millisecond

// checkUnownedShards fails the proof with ErrTooFew if an unfinished shard has had no owner for too long, or at once if
// there is no clock to wait by. It returns the time until it should be called again.
func (b *barrier) checkUnownedShards() (left time.Duration) {
	hasUnownedShard := false
	for i, done := range b.done {
		hasUnownedShard = hasUnownedShard || (!done && b.assignee(i) == nil)
	}
	now := b.clock.now()
	if !hasUnownedShard {
		b.unownedDeadline = time.Time{}
		return time.Hour // There is no deadline, so any long time will do.
	}
	if b.unownedDeadline.IsZero() {
		proofAge := now.Sub(b.Coordinator.proofStart)
		b.unownedDeadline = now.Add(min(max(proofAge/2, joinWaitMin), joinWaitMax))
	}
	deadline := b.unownedDeadline
	if slices.ContainsFunc(b.members, func(m *member) bool { return m.joining }) {
		deadline = deadline.Add(joinerLoadTimeout)
	}
	canWait := now.Before(deadline) && b.clock.hasTimeouts()
	if !canWait {
		b.err = cmp.Or(b.err, ErrTooFew)
	}
	left = max(deadline.Sub(now), 0)
	if b.checkStop != nil { // Poll, because there may be no call in flight whose answer would wake the coordinator.
		return min(left, stopPollInterval)
	}
	return left
}

// shardsToExtendTogether returns the first of a member's pending shards, and those that the member should extend
// together with it. It leaves out the shards for which a joiner warms up, and those from extensionBatchEnd on, which
// later joiners may take.
func (b *barrier) shardsToExtendTogether(pending []int) []int {
	first := pending[0]
	end := b.extensionBatchEnd(first)
	return slices.DeleteFunc(slices.Clone(pending), func(i int) bool {
		return i != first && (b.nextOwners[i] != nil || i >= end)
	})
}

// extensionBatchEnd returns the end (exclusive) of the batch of shards that are extended together with the given shard.
// Normally one batch has all shards, because each batch costs an interpolation.
//
// However, an extension cannot be interrupted, and a coordinator that began alone should not spend time on rows that
// joiners will take over. Its first step therefore has three batches: of 32 shards, 0-3, 4-15 and 16-31.
func (b *barrier) extensionBatchEnd(shard int) int {
	shards := len(b.owners)
	if b.isFirst && b.isOpen() && b.initialMemberCount == 1 {
		for _, end := range [...]int{shards / 8, shards / 2} {
			if shard < end {
				return end
			}
		}
	}
	return shards
}
