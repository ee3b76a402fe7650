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
//
// A shard can be stolen once the step has lasted 1.5 times the thief's time for a shard. If the thief lacks the shard's
// block, the move costs an LDE and that block's memory, so the thief instead first stays idle for the time of one
// shard. A shard is hedged once the thief has been idle for as long as it would need to compute all of the owner's
// shards. stealSlack or hedgeSlack is added to each of these times.
func (b *barrier) stealOrHedge(r *call) (wakeAfter time.Duration) {
	thief := r.member
	wakeAfter = time.Hour
	if !b.clock.hasTimeouts() {
		return wakeAfter
	}
	// In an open group (one that helpers can join), a helper that has not answered a request yet takes no shards once
	// shardsPinned is set, because catching up would cost more than it saves. Only the coordinator has a nil link.
	lacksTraces := thief.link != nil && !thief.hasLoadedTraces
	if b.isOpen() && b.shardsPinned && lacksTraces {
		return wakeAfter
	}
	isSharedGrinding := b.isGrinding && b.isOpen() // The step is the proof of work of an open group.
	// cost estimates the thief's time to bring one shard up to this step. The coordinator's time stands in for a thief
	// that has not been measured. After a takeover, the coordinator's earlier time as a helper is a lower bound.
	cost := max(cmp.Or(thief.timePerShard, b.members[0].timePerShard), b.state.timePerShard)
	// Owners work through their shards in ascending order, so the last shards are the furthest from being done.
	for i := range slices.Backward(b.owners) {
		owner := b.assignee(i)
		if b.done[i] || owner == nil || owner.inFlight == nil {
			continue
		}
		// A hedge may fill the thief to Overload times its capacity in blocks, whereas a steal must stay within that
		// capacity (the factor 1 below). A proof of work needs no blocks.
		if !b.fits(thief, i, Overload) && !isSharedGrinding {
			continue
		}
		isUnstarted := b.isFirst && !b.isComputing(owner, i)
		steal := isUnstarted && thief.timePerShard > 0 && b.fits(thief, i, 1)
		due := b.stepStart.Add(cost*3/2 + stealSlack)
		if steal && !b.hasBlock(thief, i) {
			due = b.idleSince(thief).Add(cost + stealSlack)
		}
		if !steal {
			if owner.link == nil { // A step waits for the coordinator's own call anyway, so a hedge gains nothing.
				continue
			}
			due = b.idleSince(thief).Add(cost*time.Duration(max(len(b.shardsOf(owner)), 1)) + hedgeSlack)
			// A proof of work needs no rows, so the estimate is the time that the thief took for its own part.
			if isSharedGrinding {
				due = b.idleSince(thief).Add(b.idleSince(thief).Sub(b.stepStart) + hedgeSlack)
			}
		}
		// A member that already hedges the shard gets time to finish, but not forever, because it may stall too.
		for _, m := range b.members {
			if m != owner && b.isComputing(m, i) {
				due = slices.MaxFunc([]time.Time{due, m.inFlight.start.Add(2*cost + hedgeSlack)}, time.Time.Compare)
			}
		}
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
