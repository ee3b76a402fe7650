package leaderstate

import (
	"errors"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/scheduler"
)

// propose commits a command, trying again until it is answered or the term ends. Commands
// are idempotent, so one whose fate is unknown is simply proposed again. What came of it
// is learned from the state's changes, like everything else.
func (t *Term) propose(c fsm.Command) {
	*c.CommandHeader() = fsm.Header{NowMS: t.cfg.Now().UnixMilli(), Actor: t.cfg.Name}
	data, err := fsm.Encode(c)
	if err != nil { // a bound that nothing we propose reaches
		t.cfg.Log.Error("could not propose a command", "error", err)
		return
	}
	t.emit(Propose{Command: c, Data: data})
}

// ProposeDone takes what came of an attempt: the state machine's error, or the log's.
func (t *Term) ProposeDone(p Propose, err error) {
	var answer *fault.Error
	switch {
	case err == nil:
		t.commandAccepted(p.Command)
	case errors.As(err, &answer) && answer.Kind != fault.Unavailable:
		t.cfg.Log.Warn("command refused", "error", err)
		t.commandRefused(p.Command, answer)
	default:
		p.Delay = proposeRetryDelay
		t.emit(p)
		return
	}
	t.ackCommittedReport(p.Command)
	if _, ok := p.Command.(*fsm.RecordUsage); ok {
		t.usage.inFlight = false
	}
}

// commandAccepted looks at what a command has left over. A spec that is quarantined for one tenant
// may be wanted by another, for whom its job goes on; for the scheduler it has ended.
func (t *Term) commandAccepted(c fsm.Command) {
	if n, ok := c.(*fsm.SubmitNode); ok {
		t.nodeProposalDone(n, nil)
	}
	q, ok := c.(*fsm.QuarantineSpec)
	if !ok {
		return
	}
	j := t.job(fsm.JobID(q.Spec))
	if j == nil || !j.IsLive() || t.acceptIndexes[j.ID] != j.AcceptIndex {
		return
	}
	if v, ok := t.scheduler.Job(scheduler.JobID(j.ID)); ok && v.State == scheduler.JobEnded {
		t.removeJob(j.ID, nil)
		t.addJob(j)
	}
}

// commandRefused undoes what stood on a command that the state machine did not accept: a release
// is judged anew a while later, when voters may have changed or a family been unfrozen.
func (t *Term) commandRefused(c fsm.Command, answer *fault.Error) {
	if n, ok := c.(*fsm.SubmitNode); ok {
		t.nodeProposalDone(n, answer)
	}
	if q, ok := c.(*fsm.QuarantineSpec); ok { // the list is full; the job ends in any case
		t.propose(&fsm.FailJob{Job: fsm.JobID(q.Spec), Code: fault.CodeQuarantined, Reason: q.Reason})
		return
	}
	r, ok := c.(*fsm.ReleaseJob)
	if !ok {
		return
	}
	if a := t.pendingReleases[r.Job]; a != nil && a.digest == r.ProofDigest {
		a.proposing, a.proposalRefused = false, true
		a.gather.SetVoters(t.cfg.Voters())
		a.retryAt = t.cfg.Now().Add(releaseRetryDelay)
	}
}
