package split

import (
	"fmt"
	"slices"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
)

// A hiding (zero-knowledge) proof masks its matrices with random values. If a fault omits a mask, the proof may reveal
// the witness and still verify. Tables and trees that are too small to divide among the group are masked by the
// coordinator alone, so nobody would notice such a fault there. The coordinator (members[0]) therefore asks a helper to
// compute the same masks in a Confirm step (see shard.Confirm), and compares the two checksums.
//
// There are two kinds of check:
//
//	Kind        Covers                                          Goes to
//	streams     the random streams that yield masks and salts   every helper that has begun, because it is cheap
//	commitment  the small tables of one commitment              one helper at a time, until it is confirmed
//
// The steps do not wait for the checks. startMaskCheck records the coordinator's checksum, and barrier.dispatch gives
// each idle helper its dueCheck before its next step, so that a commitment is confirmed even if the helper leaves later.
// finishMaskChecks collects the missing answers at the end.

// maskCheck is the state of one Confirm step. One matching answer confirms the check. One differing answer disputes it
// and fails the proof, even if another answer has confirmed it.
//
// A check is sent and journalled like any other step, for which it needs a barrier. It has only one result, which is
// requested and recorded as that of shard 0.
type maskCheck struct {
	*barrier
	want      Digest    // the coordinator's result
	asked     []*member // the helpers that have got the request
	confirmed bool      // a helper has given the same result
	disputed  bool      // a helper has given another result
}

// isStreamsCheck reports whether the check covers the random streams from which masks and salts are drawn, and not the
// rows of a commitment. It needs no rows, and is so cheap that it goes to several helpers at once.
func (k *maskCheck) isStreamsCheck() bool { return k.tree == shard.StreamsTree }

// startMaskCheck computes the coordinator's result of a Confirm step, while the idle helpers compute theirs.
func (c *Coordinator) startMaskCheck(s *step) error {
	k := &maskCheck{barrier: c.newBarrier(s)}
	c.maskChecks = append(c.maskChecks, k)
	written := c.sendChecksToIdle(c.dueCheck)
	c.awaitWrites(written)
	localCall := &call{member: c.members[0], shards: []int{0}, start: c.clock.now()}
	before := c.clock.cpu()
	localCall.shardResults, localCall.err = s.executor.compute(localCall.shards, nil /* expected */)
	if localCall.err != nil {
		return localCall.err
	}
	localCall.cpu = c.clock.cpu() - before
	k.want = localCall.shardResults[0].digest
	k.recordResult(k.label, localCall, 0 /* position */, "" /* moved */)
	return nil
}

// dueCheck returns the check that a helper should do before its next step, or nil. The streams check goes to every
// helper that has begun to work on the proof. Any other check goes to one helper at a time, until it is confirmed.
func (c *Coordinator) dueCheck(m *member) *maskCheck {
	hasBegun := m.hasLoadedTraces || len(m.heldShards) > 0
	if !hasBegun {
		return nil
	}
	// A commitment's check goes only to a helper that owns shards (ranges of the committed rows), because another would
	// first have to mask all tables. If the asked helper loses its shards, perhaps by being late, its answer is no longer
	// awaited, and the check may go to the next helper.
	ownsShards := func(helper *member) bool { return slices.Contains(c.owners, helper) }
	return c.nextCheck(m, func(k *maskCheck) bool {
		if k.isStreamsCheck() {
			return true
		}
		isAwaited := func(other *member) bool {
			return other.inFlight != nil && other.inFlight.maskCheck == k && ownsShards(other)
		}
		return !k.confirmed && ownsShards(m) && !slices.ContainsFunc(k.asked, isAwaited)
	})
}

// nextCheck returns the first of the selected checks that a member can do, and has not been asked for.
func (c *Coordinator) nextCheck(m *member, selected func(*maskCheck) bool) *maskCheck {
	if m.link == nil {
		return nil
	}
	for _, k := range c.maskChecks {
		if !slices.Contains(k.asked, m) && selected(k) {
			return k
		}
	}
	return nil
}

// sendChecksToIdle sends each idle helper the check that is chosen for it, if any. The returned channels are closed when the
// requests are written.
func (c *Coordinator) sendChecksToIdle(choose func(*member) *maskCheck) (written []<-chan struct{}) {
	for _, m := range c.members[1:] {
		if m.inFlight != nil {
			continue
		}
		if k := choose(m); k != nil {
			k.asked = append(k.asked, m)
			written = append(written, k.startRemote(&call{member: m, barrier: k.barrier, maskCheck: k, shards: []int{0}}, nil /* expected */))
		}
	}
	return written
}

// compareAnswer compares a helper's result with the coordinator's result.
func (k *maskCheck) compareAnswer(r *call) {
	k.recordResult(k.label, r, 0 /* position */, "" /* moved */)
	if r.shardResults[0].digest == k.want {
		k.confirmed = true
	} else {
		k.disputed = true
	}
}

// disputedCheck returns the first check on which a helper disagrees with the coordinator, or nil.
func (c *Coordinator) disputedCheck() *maskCheck {
	if at := slices.IndexFunc(c.maskChecks, func(k *maskCheck) bool { return k.disputed }); at >= 0 {
		return c.maskChecks[at]
	}
	return nil
}

// maskError returns the error of a proof with a disputed check, or nil.
func (c *Coordinator) maskError() error {
	switch k := c.disputedCheck(); {
	case k == nil:
		return nil
	case k.isStreamsCheck():
		return fmt.Errorf("%w: two participants derive different masks or salts", stark.ErrResult)
	default:
		return fmt.Errorf("%w: two participants have different masked rows or salts for the short tables of the %s commitment",
			stark.ErrResult, commitLabels[k.tree.Round])
	}
}

// finishMaskChecks waits for the unconfirmed checks before the proof is released, and returns an error if a check is
// disputed. If no helper is left, or none answers in time, it returns nil: the remaining masks are then as unchecked as
// those of a proof on one device.
func (c *Coordinator) finishMaskChecks() error {
	isUnconfirmed := func(k *maskCheck) bool { return !k.confirmed }
	nextUnconfirmed := func(m *member) *maskCheck {
		return c.nextCheck(m, func(k *maskCheck) bool { return isUnconfirmed(k) && c.shouldAwaitCheck(m) })
	}
	mayStillAnswer := func(m *member) bool { return m.inFlight != nil && c.shouldAwaitCheck(m) }
	timeout := c.clock.after(compareSlack + c.members[0].timePerShard)
	for c.maskError() == nil && slices.ContainsFunc(c.maskChecks, isUnconfirmed) {
		c.sendChecksToIdle(nextUnconfirmed)
		if !slices.ContainsFunc(c.members[1:], mayStillAnswer) {
			break
		}
		select {
		case r := <-c.finishedCalls:
			c.finishCall(r)
		case <-timeout:
			return nil
		}
	}
	return c.maskError()
}

// shouldAwaitCheck reports whether a finished proof waits for a helper to do a check. It does not wait for a helper
// that joined late and has not worked on rows yet, because that helper may still be downloading the traces.
func (c *Coordinator) shouldAwaitCheck(m *member) bool {
	isInitialMember := m.rank < c.initialMemberCount
	hasHadRows := m.hasLoadedTraces && len(m.requestedShards) > 0
	return isInitialMember || hasHadRows
}

// repeatDisputedCheck asks the other helpers to repeat a disputed check, and reports whether there is such a check. Two
// different checksums do not show which member is wrong, so Compare calls it to get a majority. Each member's answer is
// in its journal, the record of its results.
func (c *Coordinator) repeatDisputedCheck() bool {
	disputed := c.disputedCheck()
	if disputed == nil {
		return false
	}
	disputedIfUnasked := func(m *member) *maskCheck {
		return c.nextCheck(m, func(k *maskCheck) bool { return k == disputed })
	}
	isChecking := func(m *member) bool { return m.inFlight != nil && m.inFlight.maskCheck != nil }
	timeout := c.clock.after(c.repeatTimeout())
	for {
		c.sendChecksToIdle(disputedIfUnasked)
		if !slices.ContainsFunc(c.members, isChecking) {
			return true
		}
		select {
		case r := <-c.finishedCalls:
			c.finishCall(r)
		case <-timeout:
			return true
		}
	}
}
