package splitmodel

import (
	"slices"
	"time"
)

// A model of how a new coordinator finds the results of an earlier attempt. Each helper first ends its last request.

// resumeSlack is how long a new coordinator waits for its helpers, beyond twice the longest task of a member.
const resumeSlack = 10 * time.Second

// takeover is the state of a coordinator whose members may have results.
type takeover struct {
	mayHaveResults bool          // The members may have results.
	foundResults   bool          // A member has reported results.
	answersDue     time.Duration // until when the coordinator then waits for the other members
}

// detectEarlierResults has the shards given out again when the first member reports results. A coordinator that has no results
// of its own has begun the first step meanwhile.
func (p *Proof) detectEarlierResults() {
	if !p.mayHaveResults || p.foundResults || p.step > traceStep {
		return
	}
	for _, m := range p.members {
		if m.joinedLate || m.reportedResults || !m.Device.Running() {
			continue
		}
		m.reportedResults = true
		if m.repeatedSteps > 0 {
			p.foundResults = true
			p.shardsAssigned = false
			p.answersDue = p.now + 2*m.longestTask + resumeSlack
			return
		}
	}
}

// awaitsEarlierResults reports whether the coordinator must still wait for its own task, or to hear which shards its helpers hold.
func (p *Proof) awaitsEarlierResults() bool {
	silent := func(m *Member) bool { return !m.joinedLate && !m.Device.Running() }
	switch own := p.members[0]; {
	case own.task.busy:
		p.host.Wake(own.TaskLeft())
	case p.now < p.answersDue && slices.ContainsFunc(p.members, silent):
		p.host.Wake(p.answersDue - p.now)
	default:
		return false
	}
	return true
}
