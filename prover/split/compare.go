package split

import (
	"slices"
	"time"
)

// compareSlack is how long a member may take for a repeated step, beyond twice the time of the whole proof.
const compareSlack = 10 * time.Second

// Compare looks for the cause of an invalid proof, and reports whether two members differ. It has every result
// computed again by the next member, step by step. At the first difference, all other members compute that result
// too. Compare blames no member: each member's journal now has its results, so the journals can outvote a wrong member.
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
		firstMismatch, _ := c.repeatStep(s, repeatTimeout, func(m *member) (shards []int) {
			for i, by := range s.computedBy {
				if c.nextMember(by) == m {
					shards = append(shards, i)
				}
			}
			return shards
		})
		if firstMismatch < 0 {
			continue
		}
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

// UsedNoHelper reports whether the group is open, and no result of a helper has been used. An invalid proof then has the
// same possible causes as a whole proof.
func (c *Coordinator) UsedNoHelper() bool {
	byHelper := func(m *member) bool { return m != c.members[0] }
	return c.isOpen() && !slices.ContainsFunc(c.finishedSteps, func(s *step) bool {
		return slices.ContainsFunc(s.computedBy, byHelper)
	})
}

func (c *Coordinator) repeatTimeout() time.Duration {
	return 2*c.clock.now().Sub(c.proofStart) + compareSlack
}

// nextMember returns the next remaining member by position. The coordinator follows the last helper.
func (c *Coordinator) nextMember(m *member) *member {
	return c.members[max(0, slices.IndexFunc(c.members, func(next *member) bool { return next.rank > m.rank }))]
}

// repeatStep has the idle members repeat a step for some shards. It returns the first shard with a different result,
// or -1, and whether all results have arrived.
func (c *Coordinator) repeatStep(s *step, repeatTimeout time.Duration, shardsOf func(*member) []int) (firstMismatch int, complete bool) {
	b := c.newBarrier(s)
	pending, missing := 0, 0
	var written []<-chan struct{}
	for _, m := range slices.Backward(c.members) {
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
		timedOut := timeout == nil && c.clock.hasTimeouts()
		awaitsResults := pending > 0 && !timedOut
		if !awaitsResults && c.members[0].inFlight == nil {
			break
		}
		select {
		case <-timeout:
			timeout = nil
		case r := <-c.finishedCalls:
			c.finishCall(r)
			if r.barrier != b {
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
