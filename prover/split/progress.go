package split

import (
	"slices"

	"rpp-node/prover/system"
)

// dominatesStage reports whether the step is nearly all the work of its stage.
func (s *step) dominatesStage() bool {
	isLargeCommitment := s.buildsSubtrees && !s.tree.Folding && s.tree.Round != system.Random
	return s.isHeavy || isLargeCommitment
}

// reportProgress tells Coordinator.OnProgress how far the step has come.
func (b *barrier) reportProgress() {
	if b.OnProgress == nil || !b.dominatesStage() {
		return
	}
	var done, inFlight float64
	for i := range b.done {
		if b.done[i] {
			done++
		} else {
			inFlight += b.inFlightFraction(i)
		}
	}
	shards := float64(len(b.done))
	b.OnProgress(done/shards, (done+inFlight)/shards)
}

// reportRequests tells the listener which results the group has, and which results it is computing.
func (b *barrier) reportRequests() {
	if !b.isOpen() || b.listener.OnJournal == nil {
		return
	}
	var inFlight []Entry
	for _, m := range b.members {
		r := m.inFlight
		if r == nil || r.barrier == nil {
			continue
		}
		for _, i := range r.shards {
			e := Entry{Name: r.barrier.label, Shard: i, Conducted: true, By: m.rank, From: r.start}
			switch {
			case r.isHedge:
				e.Moved = Hedged
			case b.nextOwners[i] == m: // The member warms up, and owns the shard only when it has answered.
				e.Moved = Stolen
			case b.owners[i] == m:
				e.Moved = b.unrecordedMoves[i]
			}
			inFlight = append(inFlight, e)
		}
	}
	b.listener.OnJournal(b.state.Journal, inFlight)
}

// awaitedRank returns the position of the helper that has the oldest request among those that the step still needs. It returns 0
// while the coordinator computes, or if the step needs no helper.
func (b *barrier) awaitedRank() (rank int) {
	if b.members[0].inFlight != nil {
		return 0
	}
	var oldest *call
	for i, done := range b.done {
		m := b.assignee(i)
		if done || m == nil || m.inFlight == nil {
			continue
		}
		if oldest == nil || m.inFlight.start.Before(oldest.start) {
			oldest = m.inFlight
			rank = m.rank
		}
	}
	return rank
}

// reportWait tells the listener for which helper the coordinator waits.
func (b *barrier) reportWait(rank int) {
	if b.isOpen() && b.listener.OnWait != nil {
		b.listener.OnWait(rank)
	}
}

// extensionFraction is about the largest part of a commitment's work that its extension takes.
const extensionFraction = 0.5

// inFlightFraction is the part of a shard's work that its member has been asked for. In the first step, a member extends
// shards before their own request.
func (b *barrier) inFlightFraction(shard int) float64 {
	switch m := b.assignee(shard); {
	case m == nil || m.inFlight == nil:
	case slices.Contains(m.inFlight.shards, shard):
		return 1
	case b.isFirst && slices.Contains(m.requestedShards, shard):
		return extensionFraction
	}
	return 0
}
