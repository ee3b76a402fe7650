package split

import (
	"cmp"
	"slices"
	"time"
)

// An idle member of a proving group can take a shard (a range of the committed rows) from a late member in two ways, so
// that one slow machine does not hold up a step:
//
//   - Stealing moves a shard of which no row has been hashed yet. That is possible only in the first step, which
//     commits to the traces, and only before the shard has been requested. The thief becomes the owner at once, and the
//     old owner is not asked for the shard.
//   - Hedging computes the shard a second time, from the traces. The first result is used, and the ownership moves only
//     if the hedge wins (barrier.acceptResults).
//
// A shard is "due" once the idle member (the thief) has waited long enough to take it; see stealDue and hedgeDue. For
// example, a shard takes 1 s in the first step. The coordinator owns shards 0 and 1. A helper owns shards 2 and 3, and
// stalls in shard 2:
//
//	2.00 s  The coordinator becomes idle. It waits for the time of one shard, plus stealSlack.
//	3.05 s  It steals shard 3. Shard 2 has been started, so it can only be hedged.
//	4.05 s  It finishes shard 3. Shard 2 has been due since 2 s + 1 s + hedgeSlack, so it hedges that shard.
//
// Rows are extended and stored in blocks of one or more shards, so taking a shard may cost the thief a whole block.

// A member may exceed its expected time by this slack before it loses a shard. Networks and busy machines
// cause short delays that do not predict later steps.
const (
	stealSlack = 50 * time.Millisecond
	hedgeSlack = time.Second
)

// stealOrHedge looks for a due shard for r, the empty call of an idle member. If there is one, it puts the shard in
// r.shards, and a steal also moves the ownership. The caller must check r.shards, and then start the call. wakeAfter is
// the time until the first of the examined shards that are not yet due becomes due, and is at most an hour.
func (b *barrier) stealOrHedge(r *call) (wakeAfter time.Duration) {
	thief := r.member
	wakeAfter = time.Hour
	if !b.clock.hasTimeouts() || b.isTooFarBehind(thief) {
		return wakeAfter
	}
	shardTime := b.thiefShardTime(thief)
	// Owners work through their shards in ascending order, so the last shards are the furthest from being done.
	for i := range slices.Backward(b.owners) {
		owner := b.assignee(i)
		ownerIsBusy := owner != nil && owner.inFlight != nil
		if b.done[i] || !ownerIsBusy {
			continue
		}
		// A hedge may fill the thief to Overload times its capacity in blocks. Shared grinding needs no blocks.
		hasCapacity := b.fits(thief, i, Overload) || b.isSharedGrinding()
		if !hasCapacity {
			continue
		}
		steal := b.canSteal(thief, owner, i)
		ownerIsCoordinator := owner.link == nil
		var due time.Time
		switch {
		case steal:
			due = b.stealDue(thief, i, shardTime)
		case ownerIsCoordinator: // A step waits for the coordinator's own call anyway, so a hedge gains nothing.
			continue
		default:
			due = b.hedgeDue(thief, owner, shardTime)
		}
		due = b.postponeForRunningHedges(due, owner, i, shardTime)
		if wait := due.Sub(b.clock.now()); wait > 0 {
			wakeAfter = min(wakeAfter, wait)
			continue
		}
		r.shards = []int{i}
		r.isHedge = !steal
		if steal {
			b.markLate(owner)
			b.owners[i] = thief
			b.assigned[i] = thief
			b.unrecordedMoves[i] = Stolen
		}
		break
	}
	return wakeAfter
}

// thiefShardTime estimates the thief's time to bring one shard up to this step.
func (b *barrier) thiefShardTime(thief *member) time.Duration {
	coordinator := b.members[0] // Its time stands in for a thief that has not been measured.
	measured := cmp.Or(thief.timePerShard, coordinator.timePerShard)
	// If the coordinator has taken over from a lost one, its earlier time as a helper is a lower bound.
	return max(measured, b.state.timePerShard)
}

// isTooFarBehind reports whether m is a helper that has joined too late to be useful: it has yet to load the traces,
// and moving a shard to it would cost more than it saves (shardsPinned). Only an open group admits such helpers.
func (b *barrier) isTooFarBehind(m *member) bool {
	isHelper := m.link != nil
	return b.isOpen() && b.shardsPinned && isHelper && !m.hasLoadedTraces
}

// isSharedGrinding reports whether the step is the proof of work of an open group.
func (b *barrier) isSharedGrinding() bool { return b.isGrinding && b.isOpen() }

// canSteal reports whether the shard is unstarted, and the thief has been measured and has the capacity for it.
func (b *barrier) canSteal(thief, owner *member, shard int) bool {
	const noOverload = 1
	isUnstarted := b.isFirst && !b.isComputing(owner, shard)
	return isUnstarted && thief.timePerShard > 0 && b.fits(thief, shard, noOverload)
}

// stealDue returns when the thief may steal the shard. If the thief has the shard's block, that is one and a half shard
// times into the step. Otherwise the move costs an LDE and the block's memory, so the thief first stays idle for the
// time of one shard.
func (b *barrier) stealDue(thief *member, shard int, shardTime time.Duration) time.Time {
	if !b.hasBlock(thief, shard) {
		return b.idleSince(thief).Add(shardTime + stealSlack)
	}
	return b.stepStart.Add(shardTime*3/2 + stealSlack)
}

// hedgeDue returns when the thief may hedge a shard of the owner: once it has been idle for as long as it would need to
// do all of the owner's work.
func (b *barrier) hedgeDue(thief, owner *member, shardTime time.Duration) time.Time {
	idleSince := b.idleSince(thief)
	workTime := shardTime * time.Duration(max(len(b.shardsOf(owner)), 1))
	if b.isSharedGrinding() { // A proof of work needs no rows, so the estimate is the thief's time for its own part.
		workTime = idleSince.Sub(b.stepStart)
	}
	return idleSince.Add(workTime + hedgeSlack)
}

// postponeForRunningHedges returns due, or a later time if a member already hedges the shard. That member gets time to
// finish, but not forever, because it may stall too.
func (b *barrier) postponeForRunningHedges(due time.Time, owner *member, shard int, shardTime time.Duration) time.Time {
	for _, m := range b.members {
		if m == owner || !b.isComputing(m, shard) {
			continue
		}
		if deadline := m.inFlight.start.Add(2*shardTime + hedgeSlack); deadline.After(due) {
			due = deadline
		}
	}
	return due
}

// hasBlock reports whether m has been asked for a shard in the same block as this shard, or holds such a shard from an
// earlier coordinator.
func (b *barrier) hasBlock(m *member, shard int) bool {
	return slices.ContainsFunc(slices.Concat(m.requestedShards, m.heldShards), func(i int) bool {
		return b.blockOf(i) == b.blockOf(shard)
	})
}

// isComputing reports whether m's call in flight belongs to this step and includes the shard.
func (b *barrier) isComputing(m *member, shard int) bool {
	return m.inFlight != nil && m.inFlight.barrier == b && slices.Contains(m.inFlight.shards, shard)
}

// idleSince returns when m was first found waiting for a late member in this step. The first call for m in a step
// records the current time, and later calls return that time, even if m has worked in between.
func (b *barrier) idleSince(m *member) time.Time {
	if m.idleBarrier != b {
		m.idleBarrier = b
		m.idleStart = b.clock.now()
	}
	return m.idleStart
}
