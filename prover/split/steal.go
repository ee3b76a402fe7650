package split

import (
	"cmp"
	"slices"
	"time"
)

// A member may exceed its expected time by this slack before it loses a shard. Networks and busy
// machines cause short delays that do not predict later steps.
const (
	stealSlack = 50 * time.Millisecond
	hedgeSlack = time.Second
)

// stealOrHedge fills r with a late member's shard for an idle member. It returns the time until another shard is due.
//
// A shard that has not been started in the first step is cheap to move. It is stolen once the step has lasted 1.5 times
// the thief's time for a shard. If the thief lacks the shard's block, the move costs an LDE and that block's memory, so the
// thief first stays idle for the time of one shard. Any other shard must be computed again from the traces. It is hedged
// when the wait has cost as much as that computation would.
func (b *barrier) stealOrHedge(r *call) (wakeAfter time.Duration) {
	thief := r.member
	wakeAfter = time.Hour
	if !b.clock.hasTimeouts() {
		return wakeAfter
	}
	lacksTraces := thief.link != nil && !thief.hasLoadedTraces
	if b.isOpen() && b.shardsPinned && lacksTraces {
		return wakeAfter
	}
	isSharedGrinding := b.isGrinding && b.isOpen()
	cost := max(cmp.Or(thief.timePerShard, b.members[0].timePerShard), b.state.timePerShard)
	for i := range slices.Backward(b.owners) {
		owner := b.assignee(i)
		if b.done[i] || owner == nil || owner.inFlight == nil {
			continue
		}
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
			if owner.link == nil { // the coordinator's participant is needed between steps anyway
				continue
			}
			due = b.idleSince(thief).Add(cost*time.Duration(max(len(b.shardsOf(owner)), 1)) + hedgeSlack)
			if isSharedGrinding { // It needs no rows, and took the thief as long as the step had run.
				due = b.idleSince(thief).Add(b.idleSince(thief).Sub(b.stepStart) + hedgeSlack)
			}
		}
		for _, m := range b.members { // A member that already hedges the shard gets time to finish, but it may stall too.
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

// hasBlock reports whether a member has been given a shard in the block of this shard.
func (b *barrier) hasBlock(m *member, shard int) bool {
	return slices.ContainsFunc(slices.Concat(m.requestedShards, m.heldShards), func(i int) bool {
		return b.blockOf(i) == b.blockOf(shard)
	})
}

// isComputing reports whether a member is computing a shard of this step.
func (b *barrier) isComputing(m *member, shard int) bool {
	return m.inFlight != nil && m.inFlight.barrier == b && slices.Contains(m.inFlight.shards, shard)
}

// idleSince returns when a member first became idle in this step.
func (b *barrier) idleSince(m *member) time.Time {
	if m.idleBarrier != b {
		m.idleBarrier = b
		m.idleStart = b.clock.now()
	}
	return m.idleStart
}
