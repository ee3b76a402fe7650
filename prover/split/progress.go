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
	// The commitments to FRI's folded codewords and to the random polynomial count as small.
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

// reportJournal calls Listener.OnJournal with the finished results, and with an entry for each shard that is being
// computed.
func (b *barrier) reportJournal() {
	if !b.isOpen() || b.listener.OnJournal == nil {
		return
	}
	var inFlight []Entry
	for _, m := range b.members {
		running := m.inFlight
		if running == nil || running.barrier == nil { // An invitation or a notice belongs to no step.
			continue
		}
		for _, shard := range running.shards {
			inFlight = append(inFlight, Entry{
				Name:      running.barrier.label, // A late call may belong to an earlier step than b.
				Shard:     shard,
				Conducted: true, // The coordinator writes this entry.
				By:        m.rank,
				From:      running.start,
				Moved:     b.moveInFlight(m, shard),
			})
		}
	}
	b.listener.OnJournal(b.state.Journal, inFlight)
}

// moveInFlight returns why a shard of m's call in flight has come to m from another member, or "" if there is no move
// to report.
func (b *barrier) moveInFlight(m *member, shard int) Move {
	switch {
	case m.inFlight.isHedge: // m duplicates the work of a late member.
		return Hedged
	case b.nextOwners[shard] == m: // m will own the shard once it has answered.
		return Stolen
	case b.owners[shard] == m: // m may have become the owner since the shard's last entry in the journal.
		return b.unrecordedMoves[shard]
	}
	return ""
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

// inFlightFraction returns the fraction of an unfinished shard's work that has been begun.
func (b *barrier) inFlightFraction(shard int) float64 {
	m := b.assignee(shard)
	if m == nil || m.inFlight == nil {
		return 0
	}
	if slices.Contains(m.inFlight.shards, shard) {
		return 1
	}
	// In the first step, a member is asked to extend the rows of several shards at once, but for one result at a time.
	onlyRowsRequested := b.isFirst && slices.Contains(m.requestedShards, shard)
	if onlyRowsRequested {
		return extensionFraction
	}
	return 0
}
