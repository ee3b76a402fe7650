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
// For example, a shard takes 1 s in the first step. The coordinator owns shards 0 and 1, and a helper owns shards 2 and
// 3. Each pair is one block, that is, its rows are extended together. The helper stalls in shard 2:
//
//	2.00 s  The coordinator becomes idle. It lacks the helper's block, so shard 3 is due at 2 s + 1 s + stealSlack.
//	3.05 s  The coordinator steals shard 3. The helper has one shard left, which is due at 2 s + 1·1 s + hedgeSlack.
//	4.05 s  The coordinator is idle again, and hedges shard 2.

// A member may exceed its expected time by this slack before it loses a shard. Networks and busy machines
// cause short delays that do not predict later steps.
const (
	stealSlack = 50 * time.Millisecond
	hedgeSlack = time.Second
)

// stealOrHedge fills r, the call of an idle member (the thief), with one shard of a late member, if a shard is due.
// Otherwise it leaves r empty, and returns the time until the next shard is due, which is at most an hour.
func (b *barrier) stealOrHedge(r *call) (wakeAfter time.Duration) {
	thief := r.member
	wakeAfter = time.Hour
	if !b.clock.hasTimeouts() || b.isTooFarBehind(thief) {
		return wakeAfter
	}
	// shardTime estimates the thief's time to bring one shard up to this step. The coordinator's time stands in for a
	// thief that has not been measured. After a takeover, the coordinator's earlier time as a helper is a lower bound.
	shardTime := max(cmp.Or(thief.timePerShard, b.members[0].timePerShard), b.state.timePerShard)
	// Owners work through their shards in ascending order, so the last shards are the furthest from being done.
	for i := range slices.Backward(b.owners) {
		owner := b.assignee(i)
		if b.done[i] || owner == nil || owner.inFlight == nil {
			continue
		}
		// A hedge may fill the thief to Overload times its capacity in blocks. Shared grinding needs no blocks.
		if !b.fits(thief, i, Overload) && !b.isSharedGrinding() {
			continue
		}
		steal := b.canSteal(thief, owner, i)
		var due time.Time
		switch {
		case steal:
			due = b.stealDue(thief, i, shardTime)
		case owner.link == nil: // A step waits for the coordinator's own call anyway, so a hedge gains nothing.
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

// isTooFarBehind reports whether m would lose more time in catching up than it could save by taking a shard. That holds
// in an open group (one that helpers can join) once shardsPinned is set, for a helper that has not loaded the traces.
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

// stealDue returns when the thief may steal the shard. If the thief lacks the shard's block, the move costs an LDE and
// that block's memory, so the thief first stays idle for the time of one shard.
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
