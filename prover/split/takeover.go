package split

import "slices"

// A new coordinator learns from the answers to its invitation which shards and crowns its helpers have kept.

// helperHoldsShards reports whether an answer that has already arrived shows work under an earlier coordinator. A successor
// that had only just joined learns of the takeover in this way. The answers stay in their channel.
func (c *Coordinator) helperHoldsShards() (holds bool) {
	for range len(c.finishedCalls) {
		r := <-c.finishedCalls
		holds = holds || len(r.ready.heldShards) > 0
		c.finishedCalls <- r // The channel has room for one call of each helper.
	}
	return holds
}

// awaitReadyMessages waits for the remaining answers to the invitation. A helper first ends its last request from the earlier
// coordinator, which is about as long as the requests of the members that have answered.
func (c *Coordinator) awaitReadyMessages() {
	began := c.clock.now()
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

// assignToLastHolders gives each shard that a member has from an earlier coordinator to the member that has computed it last.
func (c *Coordinator) assignToLastHolders() {
	latest := make([]int, len(c.owners))
	for _, m := range c.members {
		for k, i := range m.heldShards {
			if m.recency[k] > latest[i] {
				latest[i] = m.recency[k]
				c.owners[i] = m
				c.resumed = true
			}
		}
	}
}

// revealsTakeover reports whether a call is the first sign of an earlier coordinator. That is possible if the successor had no
// results itself, and has begun the first step while all other helpers were in a long request.
func (b *barrier) revealsTakeover(r *call) bool {
	if !b.isFirst || b.resumed {
		return false
	}
	reportsHeldShards := r.err == nil && len(r.ready.heldShards) > 0
	return reportsHeldShards && r.member.rank < b.initialMemberCount
}

// reassignAfterTakeover repeats AssignShards during the first step. A shard that no member holds stays with an owner that has begun it.
func (c *Coordinator) reassignAfterTakeover() {
	c.awaitReadyMessages()
	c.awaitSelectedCalls(func(r *call) bool { return r.member.link == nil }, nil)
	for i, m := range c.owners {
		if m != nil && !slices.Contains(m.requestedShards, i) {
			c.owners[i] = nil
		}
	}
	c.assignToLastHolders()
	c.assignUnownedShards()
}

// departedMember stands for the maker of a subtree that has left before this coordinator began.
var departedMember = &member{lost: true}

// restoreStep returns the results that a step had under an earlier coordinator, or nil if no member has kept them.
func (c *Coordinator) restoreStep(s *step) []any {
	for _, m := range c.members {
		k := m.crowns.find(s.digest)
		if k == nil || (!s.extendsMatrices && !s.buildsSubtrees) {
			continue
		}
		shardResults := s.executor.restore(k)
		if shardResults == nil {
			continue
		}
		b := c.beginStep(s)
		for i, r := range shardResults {
			b.setResult(i, r, c.builderOf(subtreeID{s.digest, i, r.digest}))
		}
		// The entry matches no step. It tells an audit that the later steps rest on the results of other participants.
		c.state.appendJournal(Entry{Name: "resumed"})
		for _, other := range c.members { // No request measures the skipped work.
			other.timePerShard = max(other.timePerShard, m.earlierTimePerShard)
		}
		c.finishedSteps = append(c.finishedSteps, s)
		return b.results
	}
	return nil
}

// builderOf returns a member that has built a subtree under an earlier coordinator.
func (c *Coordinator) builderOf(t subtreeID) *member {
	if at := slices.IndexFunc(c.members, func(m *member) bool { return slices.Contains(m.builtSubtrees, t) }); at >= 0 {
		return c.members[at]
	}
	return departedMember
}
