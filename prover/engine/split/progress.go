package split

import (
	"slices"

	"rpp-node/prover/system"
)

// A split proof is a sequence of steps, each of which is computed for every shard (a range of rows). During a step, the
// coordinator collects the results from the members, which are itself (rank 0) and the helpers, in a barrier. This file
// lets the application watch that. Each time runStep has handed out work, it reports to three optional callbacks:
//
//	Coordinator.OnProgress   How much of the step is done?
//	Listener.OnJournal       Which member has computed which shard, and which shards are being computed?
//	Listener.OnWait          For which helper is the idle coordinator waiting?
//
// Only an open proof, which is one that helpers can join while it runs, reports to a Listener. Nothing here affects
// the proof.

// dominatesStage reports whether the step is nearly all the work of its stage (a stark.Stage). A stage can have several
// steps, but OnProgress measures the whole stage, so only such a step reports to it.
func (s *step) dominatesStage() bool {
	// The commitments to FRI's folded codewords and to the random polynomial count as small.
	isLargeCommitment := s.buildsSubtrees && !s.tree.Folding && s.tree.Round != system.Random
	return s.isHeavy || isLargeCommitment // A heavy step evaluates the constraints.
}

// reportProgress calls Coordinator.OnProgress with the fractions of the step that are done and begun. For example, if 3
// of 8 shards have a result and 2 more are being computed, done is 3/8 and begun is 5/8.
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

// extensionFraction is roughly the largest fraction of a commitment's work that goes into the low-degree extension.
const extensionFraction = 0.5

// inFlightFraction returns the fraction of an unfinished shard's work that has been begun: 1 if its result has been
// requested, extensionFraction if only its extended rows have, and otherwise 0.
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
				Conducted: true, // This marks an entry that the coordinator has written.
				By:        m.rank,
				From:      running.start,
				Moved:     b.moveInFlight(m, shard),
			})
		}
	}
	b.listener.OnJournal(b.state.Journal, inFlight)
}

// moveInFlight returns how m has got a shard that it is computing, if it has taken the shard from another member (see
// steal.go and join.go). It returns "" if there is no move to report.
func (b *barrier) moveInFlight(m *member, shard int) Move {
	switch {
	case m.inFlight.isHedge: // m duplicates the work of a late member.
		return Hedged
	case b.nextOwners[shard] == m: // m is a helper that prepares to take the shard over.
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
