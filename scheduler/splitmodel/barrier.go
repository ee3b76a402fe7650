package splitmodel

import (
	"slices"
	"time"
)

// This file models how a coordinator runs the steps of a proof (see prover/split). Each step is a barrier: it ends when
// every shard has a result, so a stalled member delays the whole group until another member has computed its shards.
// A shard is a range of the committed rows, and a block is a run of shards whose rows are extended (by the low-degree
// extension) together. A bitSet has one bit for each shard or block. members[0] is the coordinator, and the other
// members are its helpers. The host is the simulation that drives the model.
//
// Shards move in two ways. A helper with too few shards steals some, after a warm-up in which it extends their blocks.
// An idle member hedges, which means that it computes a late helper's shard too, and the first result counts.

const (
	// hedgeSlack is how long an idle participant waits for a shard, beyond the time in which it could compute the shard itself.
	hedgeSlack = time.Second
	// If a member's work in evaluateStep takes longer than longStep, each request has only 1/batchDivisor of its
	// remaining shards, so that the others can still be stolen.
	longStep, batchDivisor = 2 * time.Second, 4
	// longCommit replaces longStep for a commitment, whose requests have whole blocks.
	longCommit = 20 * time.Second
)

// beginStep starts a step. After a change of coordinator, a step that commits may be partly or wholly done already:
// members may have its Merkle subtrees, or its crown (the top of the tree, above the shards' subtrees). The other steps
// are computed again.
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
		if m.NeedsConfirmation { // byGPUs records the results that came from such members.
			p.byGPUs[step] |= m.computed[step]
		}
		if step < m.crownSteps { // The member has the crown, so no shard needs to be computed.
			p.done = p.Fractions.allShards()
			p.byGPUs[step] |= m.byGPUs[step]
		}
	}
	for _, m := range p.members {
		m.evictBlocks()
		if step < QueryStep || m.Device.Answers() {
			continue
		}
		// This member is silent. It gets the shards of which no answering member has a subtree, so the queries wait for it.
		for k := range proofSteps {
			p.setOwner(m.computed[k]&p.unavailableSubtrees(k, p.members[0]), m)
		}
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
// the shards that it was stealing, unless the proof has advanced too far meanwhile.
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

// handOver gives a member the shards for which it has warmed up. In the running step, an earlier owner that has the
// rows of such a shard still computes it, unless the new owner becomes idle first (takeUnstartedShard).
func (p *Proof) handOver(shards bitSet, to *Member) {
	for _, m := range p.members {
		if m != to {
			blocks := m.extended[traceStep] | p.Fractions.blocksOf(m.task.shards|m.task.toExtend)
			m.stillComputes |= shards & m.owned & p.Fractions.shardsOf(blocks)
		}
	}
	p.setOwner(shards, to)
}

// takeUnstartedShard lets an idle member compute one of its new shards that the earlier owner has not begun.
func (p *Proof) takeUnstartedShard(to *Member) {
	for _, m := range p.members {
		if waiting := m.stillComputes & to.owned &^ p.done &^ m.task.shards; waiting != 0 {
			m.stillComputes &^= 1 << waiting.last() // The shard is now pending for its owner (pendingShards).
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

// shardsInProgress returns the shards on which members other than m have a task of the given kind in this step. The
// task of a member that does not answer counts only if the task is a request from the coordinator.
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

// pendingShards returns the shards whose results this step expects from a member. These are the unfinished shards that
// it owns or still computes after a theft, except those that another member still computes or has been asked for. The
// unfinished shards of its own running request count too.
func (p *Proof) pendingShards(m *Member) bitSet {
	shards := m.owned
	for _, other := range p.members {
		shards &^= other.stillComputes
	}
	shards = (shards | m.stillComputes) &^ p.done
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
	if shards := p.inheritedShards(m); shards != 0 { // It extends their rows before a later step waits for them.
		m.startTask(0, shards, requested)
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
	switch took := m.predictTime(pending, 0); {
	case p.step == traceStep: // The first step has one shard in each request.
		shards = 1 << pending.first()
	case !p.Open || p.step >= SettledStep: // No shard can be stolen, so one request has them all.
	case p.step == evaluateStep && took > longStep:
		shards = firstBatch(pending)
	case p.step != evaluateStep && took > longCommit:
		shards = pending & p.Fractions.shardsOf(p.Fractions.blocksOf(firstBatch(pending)))
	}
	m.startTask(shards, p.shardsToExtend(m, pending), requested)
}

// shardsToExtend returns the pending shards whose blocks a member extends together. It omits the shards that joiners
// are about to steal. In the first step, a coordinator that has begun alone expects joiners, so it extends in stages:
// the first eighth of the shards, then up to a half, and then the rest.
func (p *Proof) shardsToExtend(m *Member, pending bitSet) bitSet {
	worth := pending &^ p.allWarmingShards()
	expectsJoiners := p.step == traceStep && p.Open && p.beganAlone
	if !expectsJoiners || m != p.members[0] {
		return worth
	}
	for _, end := range [...]int{p.Fractions.Shards / 8, p.Fractions.Shards / 2} {
		if pending.first() < end {
			return worth & (1<<end - 1)
		}
	}
	return worth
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
		if wait := m.idleSince + m.predictTime(late.owned|pending, 0) + hedgeSlack - p.now; wait > 0 {
			p.host.Wake(wait)
			continue
		}
		for i := range (pending &^ p.shardsInProgress(m, hedged)).all() {
			if p.fits(m, 1<<i, overloadFactor) {
				p.host.Observe(ShardHedged, m)
				m.startTask(1<<i, 0, hedged)
				return
			}
		}
	}
}
