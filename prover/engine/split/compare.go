package split

import (
	"slices"
	"time"
)

// A member is a participant in the split proof, and c.members[0] is the coordinator itself.

// compareSlack is how long a member may take for a repeated step, beyond twice the time of the whole proof.
// finishMaskChecks allows the same slack for the last checks of a hiding proof.
const compareSlack = 10 * time.Second

// Compare looks for the cause of an invalid proof, and reports whether two members have computed different results.
// Step by step, each result is computed again by the member with the next higher rank than the member that first
// computed it. At the first difference, the other idle members compute that result too. If a helper has already disputed
// the coordinator's masks (the random values of a hiding proof, see masks.go), Compare repeats only that check.
//
// Compare does not decide which member is wrong. Each member's journal records the digests of its results, so the
// caller can find the wrong member by a majority of the journals.
func (c *Coordinator) Compare() (differ bool) {
	hasDispute := c.repeatDisputedCheck()
	if hasDispute {
		return true
	}
	if len(c.members) < 2 || c.err != nil {
		return false
	}
	repeatTimeout := c.repeatTimeout()
	for _, s := range c.finishedSteps {
		firstMismatch, _ := c.repeatStep(s, repeatTimeout, func(m *member) []int { return c.shardsToRecheck(s, m) })
		if firstMismatch < 0 {
			continue
		}
		// The outcome is not needed here, because the purpose is to get the other members' results into their journals.
		c.repeatStep(s, repeatTimeout, func(m *member) []int {
			if m == s.computedBy[firstMismatch] || m == c.nextMember(s.computedBy[firstMismatch]) {
				return nil
			}
			return []int{firstMismatch}
		})
		return true
	}
	return false
}

// shardsToRecheck returns the shards of a finished step that m computes again: those computed by a participant whose
// nextMember is m.
func (c *Coordinator) shardsToRecheck(s *step, m *member) (shards []int) {
	for i, by := range s.computedBy {
		if c.nextMember(by) == m {
			shards = append(shards, i)
		}
	}
	return shards
}

// UsedNoHelper reports whether the group is open to joiners, but no result of a helper has been used. An invalid proof
// then has the same possible causes as a proof that was made on one device.
func (c *Coordinator) UsedNoHelper() bool {
	byHelper := func(m *member) bool { return m != c.members[0] }
	return c.isOpen() && !slices.ContainsFunc(c.finishedSteps, func(s *step) bool {
		return slices.ContainsFunc(s.computedBy, byHelper)
	})
}

// repeatTimeout returns how long a member may take to repeat a step, which can require all the work of the proof so far.
func (c *Coordinator) repeatTimeout() time.Duration {
	return 2*c.clock.now().Sub(c.proofStart) + compareSlack
}

// nextMember returns the remaining member with the next higher rank than m. The coordinator follows the last helper.
func (c *Coordinator) nextMember(m *member) *member {
	return c.members[max(0, slices.IndexFunc(c.members, func(next *member) bool { return next.rank > m.rank }))]
}

// repeatStep has each idle member compute a finished step again, for the shards that shardsOf returns for it. It
// returns the lowest shard whose result differs from the result that the proof has used, or -1. complete is false if a
// result is missing, because its member was busy, has failed or has exceeded the timeout.
func (c *Coordinator) repeatStep(s *step, repeatTimeout time.Duration, shardsOf func(*member) []int) (firstMismatch int, complete bool) {
	b := c.newBarrier(s)
	pending, missing := 0, 0 // calls in flight, and results that have not arrived
	var written []<-chan struct{}
	for _, m := range slices.Backward(c.members) { // The coordinator's own call starts last, after the helpers' requests.
		shards := shardsOf(m)
		missing += len(shards)
		if m.inFlight == nil && len(shards) > 0 {
			written = b.startCall(&call{member: m, barrier: b, shards: shards}, nil, written)
			pending++
		}
	}
	firstMismatch = -1
	timeout := c.clock.after(repeatTimeout)
	for {
		// timeout is nil after it has fired, but also from the start if the clock has no timeouts.
		timedOut := timeout == nil && c.clock.hasTimeouts()
		awaitsResults := pending > 0 && !timedOut
		// The coordinator's own call uses the participant state, so it is awaited even after the timeout.
		if !awaitsResults && c.members[0].inFlight == nil {
			break
		}
		select {
		case <-timeout:
			timeout = nil
		case r := <-c.finishedCalls:
			c.finishCall(r)
			if r.barrier != b { // This is the late result of an earlier step's call.
				continue
			}
			pending--
			missing -= len(r.shardResults)
			for k, result := range r.shardResults {
				b.recordResult("compare", r, k, "")
				i := r.shards[k]
				differs := result.digest != s.resultDigests[i]
				if differs && (firstMismatch < 0 || i < firstMismatch) {
					firstMismatch = i
				}
			}
		}
	}
	return firstMismatch, missing == 0
}
