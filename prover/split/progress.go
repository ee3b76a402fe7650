package split

import (
	"slices"

	"rpp-node/prover/system"
)

// This file reports the state of a running step to the coordinator's optional callbacks. Nothing here affects the
// proof.
//
// A step is one computation that is made for every shard, and a barrier is the coordinator's state while it collects
// the step's results from the members: itself (rank 0) and the helpers. The journal records the results. It and the
// Listener's callbacks are reported only for an open proof, which is a proof that helpers can join while it runs.

// dominatesStage reports whether the step is nearly all the work of its stage of the prover, so that the step's
// progress can stand for the stage's progress.
func (s *step) dominatesStage() bool {
	isLargeCommitment := s.buildsSubtrees && !s.tree.Folding && s.tree.Round != system.Random
	return s.isHeavy || isLargeCommitment // A heavy step evaluates the constraints.
}

// reportProgress calls Coordinator.OnProgress with the fractions of the step that are done and begun.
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

// reportRequests calls Listener.OnJournal with the finished results, and with an entry for each shard that is being
// computed.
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
			// Moved says why this member computes the shard. A hedge is a second request for a shard that is late.
			case r.isHedge:
				e.Moved = Hedged
			case b.nextOwners[i] == m: // The member prepares to own the shard, and owns it once it has answered.
				e.Moved = Stolen
			case b.owners[i] == m: // The shard may have changed its owner since its last entry in the journal.
				e.Moved = b.unrecordedMoves[i]
			}
			inFlight = append(inFlight, e)
		}
	}
	b.listener.OnJournal(b.state.Journal, inFlight)
}

// awaitedRank returns the rank of the helper with the oldest call in flight, among the helpers that have unfinished
// shards in this step. It returns 0 while the coordinator computes, or if there is no such helper.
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

// reportWait calls Listener.OnWait with the rank of the helper for which the coordinator waits, or with 0 for none.
func (b *barrier) reportWait(rank int) {
	if b.isOpen() && b.listener.OnWait != nil {
		b.listener.OnWait(rank)
	}
}

// extensionFraction is roughly the largest fraction of a commitment's work that goes into the low-degree extension.
const extensionFraction = 0.5

// inFlightFraction returns the fraction of an unfinished shard's work that its member has been asked for. In the first
// step, a member extends the rows of a shard before the shard itself is requested, which counts as extensionFraction.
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
