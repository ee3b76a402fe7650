package split

import (
	"cmp"
	"slices"
	"time"
)

// A group of processes makes one proof in a series of steps. A step needs one result for every shard (a range of the
// committed rows) before the next step can begin, although members may be slow, fail or join. This file runs one step.
//
// The members are the coordinator (members[0], whose link is nil) and its helpers. runStep gives each idle member a
// call, which is one request together with its answer. It then waits for an answer, a new helper or a timer, and
// repeats. Each result goes into the journal, a list of digests from which a wrong member can be found later.
//
// Before a member can compute a shard, it must extend the shard's rows (compute their low-degree extension). That is
// expensive, so a shard has an owner, which keeps the rows from step to step. A frugal member, which is short of
// memory, extends them repeatedly. The member that computes a shard in this step is its assignee, normally the owner.
//
// A requested shard cannot be taken back, so the size of a request is a trade-off (fillRequest). Suppose that a member
// owns 16 shards of a long step, and the group is open, which means that helpers may still join (join.go). The member
// is asked for 4 shards, then for 3 of the remaining 12, and so on. A helper that joins meanwhile can take the rest.

const (
	// If a member's pending shards of a heavy step (the evaluation of the constraints) are estimated to take longer than
	// batchStepAfter, an open group requests them in several batches, so that the later shards can still move to a
	// joiner. Each batch has 1/batchDivisor of the pending shards; see firstBatch.
	batchStepAfter = 2 * time.Second
	batchDivisor   = 4
	// batchCommitAfter replaces batchStepAfter for the matrix commitments after the first. It is higher, because each
	// batch of a commitment costs a further interpolation.
	batchCommitAfter = 20 * time.Second
	// relayMembersMin is the size of the smallest open group that sends the quotient's chunks through the relay, and
	// not to each helper directly (chunks.go).
	relayMembersMin = 3
)

// barrier is the state of one running step. Only the coordinator's goroutine changes it. Each shard is in one of these
// states:
//
//   - Unowned: assignee returns nil, because the shard fits no member. The step waits for a joiner until
//     unownedDeadline.
//   - Pending: the shard has an assignee, but is not in a request to it yet. It can still go to another member.
//   - Requested: the shard is in its assignee's call in flight. If the assignee is late, another member may compute the
//     shard too (a hedge, see steal.go). If the assignee is lost, the shard is pending or unowned again.
//   - Done: the first result has been accepted. This state is final, and later results are ignored.
//
// The step ends when every shard is done and the coordinator's own call has returned. A helper's call may outlast the
// step. Its results are then discarded, because call.barrier is not the current barrier.
type barrier struct {
	*Coordinator
	*step
	stepStart time.Time
	results   []any  // by shard, a shard.ResultOf; nil until the shard is done
	done      []bool // by shard
	// assigned overrides the owners for this step, by shard. Read it through assignee.
	assigned        []*member
	unownedDeadline time.Time // when the wait for a joiner ends; zero while no shard is unowned
}

func (c *Coordinator) newBarrier(s *step) *barrier {
	shards := c.state.Job.Shards()
	return &barrier{
		Coordinator: c,
		step:        s,
		stepStart:   c.clock.now(),
		results:     make([]any, shards),
		done:        make([]bool, shards),
		assigned:    make([]*member, shards),
	}
}

// beginStep makes s the current step, and returns its barrier. Unlike newBarrier, it resets the step's record of
// results.
func (c *Coordinator) beginStep(s *step) *barrier {
	b := c.newBarrier(s)
	s.computedBy = make([]*member, len(b.results))
	s.resultDigests = make([]Digest, len(b.results))
	s.checksums = make([]Digest, len(b.results))
	c.shardsPinned = c.shardsPinned || s.pinsShards
	c.extendable = s.extendable
	return b
}

// runStep runs a step to its end, and returns its results by shard. After a takeover, in which a helper has replaced a
// lost coordinator, it skips the work if a member has kept the step's results.
func (c *Coordinator) runStep(s *step) ([]any, error) {
	restored := c.restoreStep(s)
	if restored != nil {
		return restored, c.err
	}
	b := c.beginStep(s)
	self := c.members[0]
	b.overrideAssignees()
	// The loop waits for the coordinator's own call even after an error, because that call uses the participant state,
	// which is not safe for concurrent use.
	for (slices.Contains(b.done, false) && c.err == nil) || self.inFlight != nil {
		wakeUp := b.dispatch()
		b.reportProgress()
		b.reportJournal()
		b.reportWait(b.awaitedRank()) // Each case below reports 0, which means that no helper is awaited.
		select {
		case <-wakeUp:
			b.reportWait(0)
		case j := <-c.joins():
			b.reportWait(0)
			c.admit(j)
		case r := <-c.finishedCalls:
			b.reportWait(0)
			// In a warm-up, a new helper has extended the rows of shards that it is about to own (join.go). finishCall
			// transfers the ownership, so this must come first.
			if r.isWarmUp {
				b.keepWithOldOwners(r.member)
			}
			c.finishCall(r)
			if r.err == nil && r.barrier == b {
				b.acceptResults(r)
			}
			// The answer shows that an earlier coordinator has worked on this proof, so the step starts again.
			if b.revealsTakeover(r) {
				c.reassignAfterTakeover()
				return c.runStep(s)
			}
		}
	}
	b.reportJournal()
	if c.err != nil {
		return nil, c.err
	}
	c.finishedSteps = append(c.finishedSteps, s)
	return b.results, nil
}

// overrideAssignees assigns shards to members other than their owners where that is cheaper.
func (b *barrier) overrideAssignees() {
	// A query goes to the member that has built the Merkle subtree, so that nothing is hashed twice.
	if commit := b.commitStepOf(b.step); commit != nil {
		for i, builder := range commit.computedBy {
			isIdleMember := b.isMember(builder) && builder.inFlight == nil
			if isIdleMember && !b.ownerMustConfirm(commit, i) { // See confirm.go.
				b.assigned[i] = builder
			}
		}
	}
	// A proof of work needs no rows, so an open group divides it among the coordinator and all available helpers.
	if b.isSharedGrinding() {
		isUnavailableHelper := func(m *member) bool {
			isHelper := m.link != nil
			return isHelper && (m.inFlight != nil || !m.hasLoadedTraces || b.clock.now().Before(m.backoffUntil))
		}
		available := slices.DeleteFunc(slices.Clone(b.members), isUnavailableHelper)
		assignRanges(available, b.assigned)
	}
}

// commitStepOf returns the step that has built the tree which a query opens. It returns nil for a query of the proving
// key's tree, and for any other kind of step.
func (c *Coordinator) commitStepOf(query *step) *step {
	at := slices.IndexFunc(c.finishedSteps, func(s *step) bool { return query.isQuery && s.buildsSubtrees && s.tree == query.tree })
	if at < 0 {
		return nil
	}
	return c.finishedSteps[at]
}

// assignee returns the member that computes a shard in this step, or nil if the shard fits no member.
func (b *barrier) assignee(shard int) *member {
	if m := b.assigned[shard]; m != nil && !m.lost {
		return m
	}
	return b.owners[shard]
}

// pendingShards returns the shards that are assigned to m and have no result yet.
func (b *barrier) pendingShards(m *member) (shards []int) {
	for i, done := range b.done {
		if !done && b.assignee(i) == m {
			shards = append(shards, i)
		}
	}
	return shards
}

// acceptResults keeps those results of a call that are the first for their shards. If a hedge wins, the hedging member
// becomes the shard's owner, because it has the rows. A hedged proof of work of an open group moves no shard, because
// it needs no rows.
func (b *barrier) acceptResults(r *call) {
	for k, i := range r.shards { // k is the position in the call, and i is the shard.
		if b.done[i] {
			continue
		}
		if r.isHedge {
			b.markLate(b.assignee(i))
			b.unrecordedMoves[i] = Hedged
			if !b.isSharedGrinding() {
				b.owners[i] = r.member
			}
		}
		// The journal records a move once, with the first result of the new owner or of the hedge.
		var moved Move
		if b.owners[i] == r.member || r.isHedge {
			moved = b.unrecordedMoves[i]
			b.unrecordedMoves[i] = ""
		}
		b.recordResult(b.label, r, k, moved)
		b.setResult(i, r.shardResults[k], r.member)
	}
	if b.isOpen() && b.listener.OnResult != nil {
		b.listener.OnResult()
	}
}

// setResult marks a shard as done, and records its result and the member that has computed it.
func (b *barrier) setResult(shard int, r shardResult, by *member) {
	b.results[shard] = r.result
	b.done[shard] = true
	b.computedBy[shard] = by
	b.resultDigests[shard] = r.digest
	b.checksums[shard] = r.checksum
}

// recordResult appends the k-th result of a call to the journal. It then clears the call's bytes and CPU time, so that
// only the call's first entry counts them.
func (b *barrier) recordResult(label string, r *call, k int, moved Move) {
	b.state.appendJournal(Entry{
		Name:      label,
		Shard:     r.shards[k],
		Step:      b.digest,
		Result:    r.shardResults[k].digest,
		CPU:       r.cpu,
		Conducted: true,
		By:        r.member.rank,
		Moved:     moved,
		From:      r.start,
		To:        b.clock.now(),
		Sent:      r.sentBytes,
		Received:  r.receivedBytes,
	})
	r.sentBytes, r.receivedBytes = 0, 0
	r.cpu = 0
}

// dispatch starts a call for each idle member that has work. The coordinator comes last, so that the helpers' requests
// are written before its own work occupies all cores. The returned channel fires when dispatch should run again even if
// no call has finished.
func (b *barrier) dispatch() <-chan time.Time {
	if b.checkStop != nil {
		b.err = cmp.Or(b.err, b.checkStop())
	}
	// In a hiding proof, idle helpers first get the checks of the masks that are due (masks.go).
	written := b.sendChecksToIdle(b.dueCheck)
	wakeAfter := b.checkUnownedShards()
	for _, m := range slices.Backward(b.members) {
		if m.inFlight != nil || b.err != nil {
			continue
		}
		b.takeUnstartedShard(m)
		r := &call{member: m, barrier: b}

		// First choice: the member's pending shards of this step.
		if expected := b.fillRequest(r); len(r.shards) > 0 {
			written = b.startCall(r, expected, written)
			continue
		}
		// Second choice: extending the rows that it lacks for its own shards. This call yields no results.
		if expected := b.shardsWithoutRows(m); expected != nil {
			written = b.startCall(r, expected, written)
			continue
		}
		// Third choice: a warm-up, which extends the rows of shards that it is about to own (join.go).
		expected := b.planWarmUp(r)
		if len(r.shards) == 0 {
			// Last choice: a shard of a late member (steal.go).
			nextDue := b.stealOrHedge(r)
			wakeAfter = min(wakeAfter, nextDue)
		}
		if len(r.shards) > 0 {
			written = b.startCall(r, expected, written)
		}
	}
	// The step has failed and need not wait for anything, so wake runStep at once.
	if b.err != nil && b.members[0].inFlight == nil {
		return b.clock.expired()
	}
	// An hour stands for no timer. It also replaces a delay of zero, so that runStep does not spin.
	return b.clock.after(cmp.Or(wakeAfter, time.Hour))
}

// fillRequest fills r with all of its member's pending shards, or with a first batch of them if the others should
// remain free to move. Extending each batch separately would repeat the interpolation of the columns. fillRequest may
// therefore return expected shards: those that the member will be asked for soon, and should extend together now.
func (b *barrier) fillRequest(r *call) (expected []int) {
	m := r.member
	r.shards = b.pendingShards(m)
	if len(r.shards) == 0 {
		return nil
	}
	// This is a rough estimate, because timePerShard is the member's time for one shard in all steps so far.
	pendingTime := m.timePerShard * time.Duration(len(r.shards))
	switch {
	case b.isFirst: // One shard at a time, so that the others can be stolen from a slow starter.
		expected = b.shardsToExtendTogether(r.shards)
		r.shards = r.shards[:1]
	case !b.isOpen(): // No helper can join, so the member gets all its shards in one request.
	case !b.fits(m, r.shards[0], 1) && !b.isFrugal(m): // A member whose rows exceed its memory also gets one request.
	case b.isHeavy && pendingTime > batchStepAfter:
		r.shards = b.firstBatch(r.shards, b.extendsExtraCosets)
	case b.extendsMatrices && pendingTime > batchCommitAfter:
		if !b.isFrugal(m) {
			expected = b.shardsToExtendTogether(r.shards)
		}
		const wholeBlocks = true
		r.shards = b.firstBatch(r.shards, wholeBlocks)
		r.totalShardCount = len(b.shardsOf(m))
	}
	// A requested shard stays with this member for the step, even if its owner changes meanwhile.
	for _, i := range r.shards {
		b.assigned[i] = m
	}
	return expected
}

// shardsWithoutRows returns the shards that a member owns and has the capacity for, but has never been asked for,
// because it inherited them after they were done in this step. Extending their rows now saves the next step that wait.
// The result is nil during a query or a proof of work.
func (b *barrier) shardsWithoutRows(m *member) (shards []int) {
	if b.isGrinding || b.isQuery {
		return nil
	}
	for _, i := range b.shardsOf(m) {
		requestedOrHeld := slices.Contains(m.requestedShards, i) || slices.Contains(m.heldShards, i)
		if !requestedOrHeld && b.fits(m, i, 1) {
			shards = append(shards, i)
		}
	}
	return shards
}

// firstBatch returns the first 1/batchDivisor of the shards, rounded up: 4 of 16 shards, or 3 of the remaining 12. If
// wholeBlocks is set, the batch grows to the end of its last block (a run of shards that are extended together).
func (b *barrier) firstBatch(shards []int, wholeBlocks bool) []int {
	n := (len(shards) + batchDivisor - 1) / batchDivisor
	for wholeBlocks && n < len(shards) && b.blockOf(shards[n]) == b.blockOf(shards[n-1]) {
		n++
	}
	return shards[:n]
}

// startCall starts a call on a helper or on the coordinator. written has a channel for each request that may still be
// being written, and startCall returns the updated list. Before the coordinator starts its own work, it waits for those
// writes; see awaitWrites.
func (b *barrier) startCall(r *call, expected []int, written []<-chan struct{}) []<-chan struct{} {
	for _, i := range slices.Concat(r.shards, expected) {
		if !b.isGrinding && !slices.Contains(r.member.requestedShards, i) {
			r.member.requestedShards = append(r.member.requestedShards, i)
		}
	}
	if r.member.link != nil {
		return append(written, b.startRemote(r, expected))
	}
	// The write to the relay belongs to no helper's call, so its bytes are counted once, with this call.
	if b.relayDone != nil && !b.relayRecorded && b.hasChunks {
		written = append(written, b.relayDone)
		b.relayRecorded = true
		for _, f := range b.chunkFrames {
			r.sentBytes += int64(len(f))
		}
	}
	b.awaitWrites(written)
	b.startLocal(r, expected)
	return nil
}

// startRemote sends a request to a helper. The returned channel is closed when the request is written.
//
// If the step needs the quotient's chunks, the helper gets them once: after the request on its own link, or through the
// relay (chunks.go). The request also carries the crowns (the results of earlier commitment steps) that the helper lacks.
func (b *barrier) startRemote(r *call, expected []int) <-chan struct{} {
	m := r.member
	chunks := chunksAlreadySent
	if b.hasChunks && !m.hasChunks {
		chunks = chunksInline
		m.hasChunks = true
		if b.relay != nil && (!b.isOpen() || len(b.members) >= relayMembersMin) {
			chunks = chunksViaRelay
			b.relayChunks()
		}
	}
	unsent := b.takeUnsentCrowns(m)
	frames := []frame{b.executor.request(r.shards, expected, chunks, unsent)}
	if chunks == chunksInline {
		frames = append(frames, b.chunkFrames...)
	}
	return b.startExchange(r, frames, func() error {
		if len(r.shards) == 0 {
			return m.link.receive(0, visitAcknowledgement)
		}
		for _, i := range r.shards {
			result, err := b.executor.receive(m.link, i)
			if err != nil {
				return err
			}
			r.shardResults = append(r.shardResults, result)
		}
		return nil
	})
}

// startLocal computes a request on the coordinator, in a new goroutine.
func (b *barrier) startLocal(r *call, expected []int) {
	r.member.inFlight = r
	r.start = b.clock.now()
	// before stays zero for the first call, so that its CPU time includes loading the traces, as a helper's does.
	var before time.Duration
	if b.startedLocalWork {
		before = b.clock.cpu()
	}
	b.startedLocalWork = true
	go func() {
		r.shardResults, r.err = b.executor.compute(r.shards, expected)
		r.cpu = b.clock.cpu() - before
		b.finishedCalls <- r
	}()
}
