package splitmodel

import (
	"slices"
	"time"
)

// When the coordinator of a proof is lost, a helper takes over. The members (the new coordinator, members[0], and its
// helpers) may still hold results, so each shard should stay with the member that has computed it. But a helper reports
// its results only after it has finished its last task for the old coordinator. This file models how long the new
// coordinator waits for those reports, as in prover/engine/split/takeover.go. Advance calls it before it assigns the shards.
//
//	reports so far          what the coordinator does
//	none with results       it assigns the shards and begins the first step, without waiting for reports
//	the first with results  it waits until all members have reported, or until answersDue, and then assigns anew
//
// The coordinator's own results count as a report. For example, if a member whose longest task took 4 s reports results
// at 20 s, the others have until 20 + 2·4 + 10 = 38 s. All times are on the clock of the Host, which runs the model.
//
// Reports that come after the first step are ignored, as are members that joined late. The coordinator finishes its own
// task before it assigns the shards, even if answersDue has passed.

// resumeSlack is how long a new coordinator waits for its helpers, beyond twice the longest task of the first member
// that reports results.
const resumeSlack = 10 * time.Second

// takeover is the state of a coordinator whose members may have results.
type takeover struct {
	mayHaveResults bool          // The proof resumes an earlier attempt.
	foundResults   bool          // A member has reported results.
	answersDue     time.Duration // the deadline for the other members' reports, once foundResults is set
}

// detectEarlierResults looks for the first member that reports results. It then sets the deadline for the others, and
// makes Advance assign the shards again. Reports that come after the first step, traceStep, are ignored.
func (p *Proof) detectEarlierResults() {
	if !p.mayHaveResults || p.foundResults || p.step > traceStep {
		return
	}
	for _, m := range p.members {
		// The model has no message for a report. A member reports as soon as its device begins the new attempt.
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
	hasYetToReport := func(m *Member) bool { return !m.joinedLate && !m.Device.Running() }
	switch coordinator := p.members[0]; {
	case coordinator.task.busy:
		p.host.Wake(coordinator.TaskLeft())
	case p.now < p.answersDue && slices.ContainsFunc(p.members, hasYetToReport):
		p.host.Wake(p.answersDue - p.now)
	default:
		return false
	}
	return true
}
