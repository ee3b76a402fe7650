package splitmodel

import (
	"slices"
	"time"
)

// This file models how a new coordinator, which has taken over from a lost one, finds the members' results of the
// earlier attempt. Each helper first finishes its last request from the old coordinator, and then reports its results.
// The members are the coordinator, which is members[0], and its helpers. A task is a member's work on one request.
// The host runs the model, and times are durations on its clock.

// resumeSlack is how long a new coordinator waits for its helpers, beyond twice the longest task of the first member
// that reports results.
const resumeSlack = 10 * time.Second

// takeover is the state of a coordinator whose members may have results.
type takeover struct {
	mayHaveResults bool          // The proof resumes an earlier attempt.
	foundResults   bool          // A member has reported results.
	answersDue     time.Duration // the deadline for the other members' reports, once foundResults is set
}

// detectEarlierResults makes Advance assign the shards again when the first member reports results. A coordinator
// without results of its own does not wait for reports, but begins the first step, traceStep. Reports that come after
// that step are ignored.
func (p *Proof) detectEarlierResults() {
	if !p.mayHaveResults || p.foundResults || p.step > traceStep {
		return
	}
	for _, m := range p.members {
		// A member counts as reporting as soon as its device runs its part of the new attempt.
		if m.joinedLate || m.reportedResults || !m.Device.Running() {
			continue
		}
		m.reportedResults = true
		if m.repeatedSteps > 0 { // The member has completed at least one step, so it has results.
			p.foundResults = true
			p.shardsAssigned = false
			p.answersDue = p.now + 2*m.longestTask + resumeSlack
			return
		}
	}
}

// waitForEarlierResults reports whether the coordinator must still wait before it assigns the shards, either for its own
// task or for its helpers' reports. If so, it asks the host for a wake-up.
func (p *Proof) waitForEarlierResults() bool {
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
