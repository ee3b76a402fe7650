package split

import (
	"cmp"
	"slices"
	"time"
)

// In an open group, a member that owns fewer shards than its share takes shards from members that own more. It first warms
// up: it gets the current step for one of those shards, with all of them as the expected shards. The proof does not wait
// for that answer. When the answer arrives, the member has the rows, and the shards become its own.

const (
	// minBackoff is the least time until a member that was late may take shards again. It doubles each time.
	minBackoff = 2 * time.Second
	// A group that lacks the memory for all shards waits for a joiner for half as long as it has run, within these bounds.
	joinWaitMin = 5 * time.Second
	joinWaitMax = 20 * time.Second
	// It waits joinerLoadTimeout longer for a joiner that has come, but must still get gigabytes of traces or preprocessed values.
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

// admit invites a joiner. It gets shards once it has answered.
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

// setShares gives each member its share. A member that the list does not have keeps its share, which is at least 1.
func (c *Coordinator) setShares(shares []int) {
	for _, m := range c.members {
		if m.rank < len(shares) {
			m.share = shares[m.rank]
		}
		m.share = max(m.share, 1)
	}
}

// planWarmUp fills r with a request by which an idle helper prepares to own more shards, and returns those shards. It
// leaves r without shards if the helper should get no more.
func (b *barrier) planWarmUp(r *call) (expected []int) {
	m := r.member
	if !b.isOpen() || m.link == nil || b.clock.now().Before(m.backoffUntil) {
		return nil
	}
	if b.shardsPinned { // Only the proofs of work can still be shared, and they need no rows.
		if b.isGrinding && !m.hasLoadedTraces {
			r.shards = []int{len(b.owners) - 1}
			r.isWarmUp = true
		}
		return nil
	}
	if b.hasChunks && slices.Contains(b.owners, m) { // Its own shards would wait for the warm-up, and little work is left to share.
		return nil
	}
	for len(b.shardsOf(m))+len(expected) < m.share {
		i := b.pickSurplusShard(m, expected)
		if i < 0 {
			break
		}
		b.nextOwners[i] = m
		expected = append(expected, i)
	}
	if expected != nil {
		slices.Sort(expected)
		r.shards = expected[len(expected)-1:]
		r.isWarmUp = true
	}
	return expected
}

// pickSurplusShard chooses a shard that a member could take beside those that it is about to take, or returns -1. It prefers a
// block that the member has, and otherwise the last shard of the member that is furthest above its share.
func (c *Coordinator) pickSurplusShard(m *member, taking []int) int {
	shardCounts := map[*member]int{}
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
			score += len(c.owners)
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

// blocksIncluding returns the blocks of all shards that the member has ever been given, and of further shards.
func (m *member) blocksIncluding(c *Coordinator, extraShards []int) map[int]bool {
	blocks := map[int]bool{}
	for _, i := range slices.Concat(m.requestedShards, c.shardsOf(m), extraShards) {
		blocks[c.blockOf(i)] = true
	}
	return blocks
}

// finishWarmUp gives a member the shards for which it has warmed up, unless it has failed or they can no longer move.
// If the proof has reached a further matrix meanwhile, the member lacks its rows, and must warm up again.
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

// keepWithOldOwners keeps the shards for which a member has just warmed up with their present owners for the rest of this step, if
// those have the rows. The new owner would otherwise compute all of them in turn, while the others are idle.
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

// takeUnstartedShard gives an idle member one of its new shards that the earlier owner has not begun.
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

// markLate records that another member has had to take a shard from this member.
func (c *Coordinator) markLate(m *member) {
	if now := c.clock.now(); m != nil && !now.Before(m.backoffUntil) {
		m.backoffUntil = now.Add((minBackoff + m.timePerShard) << min(m.lateCount, 16))
		m.lateCount++
	}
}

// assignUnownedShards tries to assign the shards that have no owner.
func (c *Coordinator) assignUnownedShards() {
	for _, i := range c.shardsOf(nil) {
		c.reassign(i)
	}
}

// stopPollInterval is how often a coordinator that waits for a joiner asks whether to stop.
const stopPollInterval = 50 * time.Millisecond

// checkUnownedShards fails the proof if a shard of this step has had no owner for too long. It returns the remaining time.
func (b *barrier) checkUnownedShards() (left time.Duration) {
	hasUnownedShard := false
	for i, done := range b.done {
		hasUnownedShard = hasUnownedShard || (!done && b.assignee(i) == nil)
	}
	now := b.clock.now()
	if !hasUnownedShard {
		b.unownedDeadline = time.Time{}
		return time.Hour
	}
	if b.unownedDeadline.IsZero() {
		b.unownedDeadline = now.Add(min(max(now.Sub(b.Coordinator.proofStart)/2, joinWaitMin), joinWaitMax))
	}
	deadline := b.unownedDeadline
	if slices.ContainsFunc(b.members, func(m *member) bool { return m.joining }) {
		deadline = deadline.Add(joinerLoadTimeout)
	}
	if !now.Before(deadline) || !b.clock.hasTimeouts() {
		b.err = cmp.Or(b.err, ErrTooFew)
	}
	left = max(deadline.Sub(now), 0)
	if b.checkStop != nil { // No answer may be due that would end this wait.
		return min(left, stopPollInterval)
	}
	return left
}

// shardsToExtendTogether returns those of a member's pending shards that it should extend together with the first of them.
// It leaves out the shards for which a joiner warms up, and those that are put off for later joiners.
func (b *barrier) shardsToExtendTogether(pending []int) []int {
	first := pending[0]
	end := b.extensionBatchEnd(first)
	return slices.DeleteFunc(slices.Clone(pending), func(i int) bool {
		return i != first && (b.nextOwners[i] != nil || i >= end)
	})
}

// extensionBatchEnd returns the first shard that is not extended together with the given shard. An extension cannot be interrupted,
// so in the first step a coordinator that began alone extends an eighth of the shards, then the rest of the first half, and
// then the second half. Each further part costs an interpolation, but joiners do not wait for rows that they will take.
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
