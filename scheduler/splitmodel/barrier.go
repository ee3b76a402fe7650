package splitmodel

import (
	"slices"
	"time"
)

// A simulation of the cluster needs to know how long a split proof takes when devices are slow, fail or join late, without
// computing the proof. This file models the loop in which prover/engine/split distributes the work. The devices are the members:
// members[0] is the coordinator, and the others are its helpers. The simulation that calls Advance is the host.
//
// A proof is a sequence of steps (proofSteps), and its rows are cut into shards. Each step is a barrier: the next one
// begins only when every shard has a result. Before a member can compute a shard, it needs the low-degree extension of
// the shard's block, which is a run of neighbouring shards. A bitSet has one bit for each shard or block.
//
// Advance calls collectResults for the tasks that are due, beginStep if the step is over, and dispatch for each member.
// An idle member gets one of three kinds of task:
//
//   - requested: it computes the shards that the step expects from it (pendingShards), normally those that it owns.
//   - warming: it has too few shards, so it extends the blocks of some more, and then steals them (handOver).
//   - hedged: it computes a late helper's shard too, and the first result counts.
//
// Shards are stolen only in an Open proof, which members may join late, and only before SettledStep. A member "answers"
// if its device is computing and its results reach the coordinator. Otherwise it is silent.

const (
	// hedgeSlack is how long an idle participant waits for a shard, beyond the time in which it could compute the shard itself.
	hedgeSlack = time.Second
	// If a member's work in evaluateStep takes longer than longStep, each request has only 1/batchDivisor of its
	// remaining shards, so that the others can still be stolen.
	longStep, batchDivisor = 2 * time.Second, 4
	// longCommit replaces longStep for a commitment, whose requests have whole blocks.
	longCommit = 20 * time.Second
)

// beginStep starts a step. After a change of coordinator, members may still have results of a step that commits: the
// Merkle subtrees of some shards, or the crown (the top of the tree, above all subtrees). These count as done.
func (p *Proof) beginStep(step int) {
	p.step = step
	p.done = 0
	for _, m := range p.members {
		m.idleSince = 0
		m.stillComputes = 0
		if !proofSteps[step].commits || !m.Device.Answers() {
			continue
		}
		p.done |= m.computed[step]
		if m.NeedsConfirmation { // If this GPU leaves, other members must rebuild its subtrees completely.
			p.byGPUs[step] |= m.computed[step]
		}
		if step < m.crownSteps { // The member has the crown, so no shard needs to be computed.
			p.done = p.Fractions.allShards()
			p.byGPUs[step] |= m.byGPUs[step]
		}
	}
	for _, m := range p.members {
		m.evictBlocks()
		if step >= QueryStep && !m.Device.Answers() {
			p.waitForSubtreesOf(m)
		}
	}
}

// waitForSubtreesOf makes the queries wait for a silent member, by giving it the shards for which it has a subtree that
// no answering member has.
func (p *Proof) waitForSubtreesOf(silent *Member) {
	for step := range proofSteps {
		p.setOwner(silent.computed[step]&p.unavailableSubtrees(step, p.members[0]), silent)
	}
}

// unavailableSubtrees returns the shards whose Merkle subtree of a step neither the requester nor any answering member
// has.
func (p *Proof) unavailableSubtrees(step int, requester *Member) bitSet {
	if !proofSteps[step].commits {
		return 0
	}
	missing := p.Fractions.allShards() &^ requester.computed[step]
	for _, m := range p.members {
		if missing&m.computed[step] != 0 && m.Device.Answers() {
			missing &^= m.computed[step]
		}
	}
	return missing
}

// collectResults completes the tasks that are due, and accepts their results. A member that has finished a warm-up gets
// the shards that it was stealing, unless the proof has meanwhile reached SettledStep or has more rows to extend.
func (p *Proof) collectResults() {
	for _, m := range p.members {
		t := m.task
		if !t.busy || !m.Device.Answers() || m.Device.Clock() < t.due {
			continue
		}
		m.completeTask()
		if fresh := t.shards &^ p.done; t.step == p.step && fresh != 0 {
			p.acceptResults(m, fresh, t.kind)
		}
		if t.kind == warming && p.step < SettledStep && commitmentsKnownAt(t.step) == commitmentsKnownAt(p.step) {
			p.host.Observe(ShardsStolen, m)
			p.handOver(t.toExtend, m)
		}
	}
}

// handOver makes a member the owner of the shards for which it has warmed up. If an earlier owner has their rows, or is
// extending them, the current step still expects the results from that member (Member.stillComputes). For example, B
// steals the shards 4-7 from A, which has all the rows and is computing shard 0:
//
//	                          A.owned  A.stillComputes  B.owned
//	B warms up, computing 7   0-7      none             none
//	handOver                  0-3      4 5 6 7          4-7
//	takeUnstartedShard(B)     0-3      4 5 7            4-7      (7 is done, so B takes 6)
//	beginStep                 0-3      none             4-7
func (p *Proof) handOver(shards bitSet, to *Member) {
	for _, m := range p.members {
		if m != to {
			readyBlocks := m.extended[traceStep] | p.Fractions.blocksOf(m.task.shards|m.task.toExtend)
			m.stillComputes |= shards & m.owned & p.Fractions.shardsOf(readyBlocks)
		}
	}
	p.setOwner(shards, to)
}

// takeUnstartedShard gives an idle member one of its stolen shards to compute in this step already. It picks a shard that
// the earlier owner has not begun. See the example at handOver.
func (p *Proof) takeUnstartedShard(to *Member) {
	for _, m := range p.members {
		handedOver := m.stillComputes & to.owned
		if unstarted := handedOver &^ (p.done | m.task.shards); unstarted != 0 {
			m.stillComputes &^= 1 << unstarted.last() // pendingShards now counts the shard for its new owner.
			return
		}
	}
}

// commitmentsKnownAt counts the commitments whose rows a participant can extend in a step. A member that has warmed up
// for fewer commitments must warm up again.
func commitmentsKnownAt(step int) (commitments int) {
	for _, s := range proofSteps[:step+1] {
		if s.extension > 0 {
			commitments++
		}
	}
	return commitments
}

// acceptResults keeps the first results of some shards. A hedged shard stays with the member that has computed it.
func (p *Proof) acceptResults(m *Member, shards bitSet, kind taskKind) {
	if kind == hedged {
		for _, late := range p.members {
			if late.owned&shards != 0 {
				late.backOffAfterLate()
			}
		}
		p.setOwner(shards, m)
	}
	if m.NeedsConfirmation {
		p.byGPUs[p.step] |= shards
	}
	p.done |= shards
	p.host.Observe(ResultUsed, m)
}

// shardsInProgress returns the shards on which members other than m have a task of the given kind in this step. A
// silent member's task counts only if it is a request, because the step still expects those results (pendingShards).
func (p *Proof) shardsInProgress(m *Member, kind taskKind) (shards bitSet) {
	for _, other := range p.members {
		t := other.task
		matches := other != m && t.step == p.step && t.kind == kind
		if matches && (kind == requested || other.Device.Answers()) {
			shards |= t.shards
		}
	}
	return shards
}

// pendingShards returns the unfinished shards whose results this step expects from a member.
func (p *Proof) pendingShards(m *Member) bitSet {
	// A shard is expected from its owner, unless an earlier owner is still responsible for it (handOver).
	shards := m.owned
	for _, other := range p.members {
		shards &^= other.stillComputes
	}
	shards = (shards | m.stillComputes) &^ p.done
	// Whoever owns it, a shard that has been requested is expected from the member that was asked.
	if shards != 0 {
		shards &^= p.shardsInProgress(m, requested)
	}
	if t := m.task; t.step == p.step && t.kind == requested {
		shards |= t.shards &^ p.done
	}
	return shards
}

// Awaited returns the rank of a helper for which the idle coordinator waits, or 0. It prefers the helper with the
// oldest task.
func (p *Proof) Awaited() (rank int) {
	if !p.begun || p.members[0].task.busy {
		return 0
	}
	oldest := p.now
	for _, m := range p.members[1:] {
		if p.pendingShards(m) != 0 && m.task.since <= oldest {
			oldest = m.task.since
			rank = m.Rank
		}
	}
	return rank
}

// dispatch gives an idle member a task, and asks the host for a wake-up when the member's task is due.
func (p *Proof) dispatch(m *Member) {
	if !m.Device.Running() {
		return
	}
	if !m.task.busy {
		p.startNextTask(m)
	}
	if m.task.busy && m.Device.Answers() {
		p.host.Wake(m.task.due - m.Device.Clock())
	}
}

// startNextTask starts the most urgent work that there is for an idle member, if there is any.
func (p *Proof) startNextTask(m *Member) {
	if p.pendingShards(m) == 0 {
		p.takeUnstartedShard(m)
	}
	if shards := p.pendingShards(m); shards != 0 {
		p.request(m, shards)
		return
	}
	if shards := p.inheritedShards(m); shards != 0 {
		// The member owns these shards but lacks their rows. It only extends them now, so that no later step waits.
		m.startTask(0 /* no shard to compute */, shards, requested)
		return
	}
	if shards := p.shardsToSteal(m); shards != 0 {
		// The warm-up computes one of the shards, and extends the blocks of them all.
		m.startTask(1<<shards.last(), shards, warming)
		return
	}
	p.hedge(m)
}

// request starts a member's task for some or all of its pending shards. A long task is cut into batches, so that the
// later shards can still be stolen. All blocks of a commitment share one interpolation, so the first request also
// extends the blocks of the later batches (see shardsToExtend).
func (p *Proof) request(m *Member, pending bitSet) {
	shards := pending
	predicted := m.predictTime(pending, 0)
	switch {
	case p.step == traceStep: // The first step has one shard in each request.
		shards = 1 << pending.first()
	case !p.Open || p.step >= SettledStep: // No shard can be stolen, so one request has them all.
	case p.step == evaluateStep && predicted > longStep:
		shards = firstBatch(pending)
	case p.step != evaluateStep && predicted > longCommit: // Round the batch up to whole blocks.
		shards = pending & p.Fractions.shardsOf(p.Fractions.blocksOf(firstBatch(pending)))
	}
	m.startTask(shards, p.shardsToExtend(m, pending), requested)
}

// shardsToExtend returns the pending shards whose blocks a member extends together. It omits the shards that other
// members are warming up for, because those are about to be stolen.
//
// A coordinator that has begun alone expects helpers to join, so in the first step it extends in stages. Of 16 shards,
// it extends 0-1, then 2-7, and then 8-15.
func (p *Proof) shardsToExtend(m *Member, pending bitSet) bitSet {
	kept := pending &^ p.allWarmingShards()
	expectsJoiners := p.step == traceStep && p.Open && p.beganAlone
	if !expectsJoiners || m != p.members[0] {
		return kept
	}
	for _, stageEnd := range [...]int{p.Fractions.Shards / 8, p.Fractions.Shards / 2} {
		if pending.first() < stageEnd {
			shardsBeforeEnd := bitSet(1)<<stageEnd - 1
			return kept & shardsBeforeEnd
		}
	}
	return kept
}

// firstBatch returns the lowest 1/batchDivisor of the shards, rounded up.
func firstBatch(shards bitSet) bitSet {
	for count := divideUp(shards.count(), batchDivisor); shards.count() > count; {
		shards &^= 1 << shards.last()
	}
	return shards
}

// hedge lets an idle member compute a pending shard of a late helper. It first waits for as long as it would itself
// need for that helper's shards, plus hedgeSlack.
func (p *Proof) hedge(m *Member) {
	if m.idleSince == 0 {
		m.idleSince = p.now
	}
	for _, late := range slices.Backward(p.members[1:]) {
		pending := p.pendingShards(late)
		if late == m || pending == 0 {
			continue
		}
		hedgeAt := m.idleSince + m.predictTime(late.owned|pending, 0) + hedgeSlack
		if wait := hedgeAt - p.now; wait > 0 {
			p.host.Wake(wait)
			continue
		}
		unhedged := pending &^ p.shardsInProgress(m, hedged)
		for i := range unhedged.all() {
			if p.fits(m, 1<<i, overloadFactor) {
				p.host.Observe(ShardHedged, m)
				m.startTask(1<<i, 0 /* toExtend */, hedged)
				return
			}
		}
	}
}
