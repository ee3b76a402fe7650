package split

import "slices"

// The members of a split proof are a coordinator and its helpers, and each computes some shards (ranges of rows). When
// the coordinator is lost, a helper takes over and runs the proof again from the first step. This file lets it reuse
// the work that the members still hold. Each member describes that work in its ready message, which is its answer to
// the new coordinator's invitation:
//
//   - The message lists the shards whose rows the member holds. Each shard stays with the member that has computed it
//     last (assignToLastHolders).
//   - It has the crowns of the finished commitments. A crown holds the digests at the top of all shards' Merkle
//     subtrees, so the step that built those subtrees can be skipped (restoreStep).
//
// Nobody tells a Coordinator that it takes over, and a proof normally starts without waiting for the ready messages.
// The coordinator therefore looks for a member that already holds shards, and then waits (awaitReadyMessages):
//
//	who holds shards                    noticed by          what follows the wait
//	the coordinator itself              AssignShards        the first assignment
//	a helper that has already answered  helperHoldsShards   the first assignment
//	a helper that answers later         revealsTakeover     reassignAfterTakeover, and the first step starts again

// helperHoldsShards reports whether a ready message that has already arrived lists shards. It only peeks: the finished
// calls (requests to members, with their answers) are put back into their channel.
func (c *Coordinator) helperHoldsShards() (holds bool) {
	for range len(c.finishedCalls) {
		r := <-c.finishedCalls
		holds = holds || len(r.ready.heldShards) > 0
		c.finishedCalls <- r // This cannot block, because the buffer holds one call for each member.
	}
	return holds
}

// awaitReadyMessages waits for the missing ready messages, except those of helpers that are joining later.
//
// A helper must first finish its last request from the earlier coordinator, which should take about as long as the
// requests of the members that have answered. The wait therefore ends after twice their longest request plus
// resumeSlack. For example, a longest request of 4 s allows 2*4 + 10 = 18 s.
func (c *Coordinator) awaitReadyMessages() {
	began := c.clock.now()
	// The invitation belongs to no step, so its call has no barrier.
	isAwaited := func(m *member) bool { return m.inFlight != nil && m.inFlight.barrier == nil && !m.joining }
	for slices.ContainsFunc(c.members, isAwaited) {
		deadline := began
		for _, m := range c.members {
			if due := began.Add(2*m.longestRequest + resumeSlack); due.After(deadline) {
				deadline = due
			}
		}
		select {
		case r := <-c.finishedCalls:
			c.finishCall(r)
		case <-c.clock.after(deadline.Sub(c.clock.now())):
			return
		}
	}
}

// assignToLastHolders gives each shard that is held from an earlier coordinator to the member that has computed it
// last. Several members may hold a shard if it was moved. Each reports a recency, which grows with the progress of the
// proof (see updateRecency), and the highest recency wins.
func (c *Coordinator) assignToLastHolders() {
	latest := make([]int, len(c.owners)) // by shard, the highest recency so far
	for _, m := range c.members {
		for k, shard := range m.heldShards {
			if m.recency[k] > latest[shard] {
				latest[shard] = m.recency[k]
				c.owners[shard] = m
				c.resumed = true
			}
		}
	}
}

// revealsTakeover reports whether a call is the first sign of an earlier coordinator. That happens if the new
// coordinator had no results itself, and began the first step while all helpers were still busy with a long request.
func (b *barrier) revealsTakeover(r *call) bool {
	if !b.isFirst || b.resumed {
		return false
	}
	reportsHeldShards := r.err == nil && len(r.ready.heldShards) > 0
	return reportsHeldShards && r.member.rank < b.initialMemberCount // Helpers that joined later do not count.
}

// reassignAfterTakeover assigns the shards again when a takeover is detected during the first step. It first waits for
// the other answers and for the coordinator's own call. A shard that no member holds from the earlier coordinator stays
// with its owner if that owner has begun it.
func (c *Coordinator) reassignAfterTakeover() {
	c.awaitReadyMessages()
	c.awaitSelectedCalls(func(r *call) bool { return r.member.link == nil }, nil) // The coordinator has no link.
	for i, m := range c.owners {
		if m != nil && !slices.Contains(m.requestedShards, i) {
			c.owners[i] = nil
		}
	}
	c.assignToLastHolders()
	c.assignUnownedShards()
}

// departedMember stands for the builder of a subtree, if no member has reported that it built the subtree.
var departedMember = &member{lost: true}

// restoreStep finishes a step without computing it, from a crown that a member has kept, and returns the results by
// shard. runStep tries it before every step. It returns nil if no member has a well-formed crown of the step.
func (c *Coordinator) restoreStep(s *step) []any {
	for _, m := range c.members {
		kept := m.crowns.find(s.digest)
		if kept == nil || (!s.extendsMatrices && !s.buildsSubtrees) {
			continue
		}
		shardResults := s.executor.restore(kept)
		if shardResults == nil {
			continue
		}
		b := c.beginStep(s)
		for i, r := range shardResults {
			b.setResult(i, r, c.builderOf(subtreeID{s.digest, i, r.digest}))
		}
		// The journal records a participant's steps, so that an audit can attribute a wrong proof. This entry matches no
		// step, and marks that the later steps depend on results of other participants.
		c.state.appendJournal(Entry{Name: "resumed"})
		// No request measures the skipped work, but a member that takes over a shard would have to repeat that work.
		// The estimates therefore start from the time under the earlier coordinator.
		for _, other := range c.members {
			other.timePerShard = max(other.timePerShard, m.earlierTimePerShard)
		}
		c.finishedSteps = append(c.finishedSteps, s)
		return b.results
	}
	return nil
}

// builderOf returns a member that has built a subtree under an earlier coordinator, or departedMember.
func (c *Coordinator) builderOf(t subtreeID) *member {
	if at := slices.IndexFunc(c.members, func(m *member) bool { return slices.Contains(m.builtSubtrees, t) }); at >= 0 {
		return c.members[at]
	}
	return departedMember
}
