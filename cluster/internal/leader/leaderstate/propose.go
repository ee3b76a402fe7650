package leaderstate

import (
	"errors"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// propose stamps a command with the time and the leader's name, and emits the effect that commits it to the Raft log.
// ProposeDone retries until the state machine answers or the term ends. The commands that a Term proposes are
// idempotent, so it is safe to repeat a command that may already be committed. The resulting changes of state reach the
// term through StateChanged, like all other changes.
func (t *Term) propose(c fsm.Command) {
	*c.CommandHeader() = fsm.Header{NowMS: t.cfg.Now().UnixMilli(), Actor: t.cfg.Name}
	data, err := fsm.Encode(c)
	if err != nil { // not expected: the leader's commands stay within the limits of the encoding
		t.cfg.Log.Error("could not propose a command", "error", err)
		return
	}
	t.emit(Propose{Command: c, Data: data})
}

// ProposeDone handles the result of a Propose effect. err is nil if the command was applied, the state machine's error
// if the command was refused, or Raft's error if the outcome is unknown.
func (t *Term) ProposeDone(p Propose, err error) {
	var answer *fault.Error
	switch {
	case err == nil:
		t.commandAccepted(p.Command)
	case errors.As(err, &answer) && answer.Kind != fault.Unavailable:
		t.cfg.Log.Warn("command refused", "error", err)
		t.commandRefused(p.Command, answer)
	default: // There is no definite answer, so try again.
		p.Delay = proposeRetryDelay
		t.emit(p)
		return
	}
	// The answer is definite, so release what has waited for it: a worker's report, or the next RecordUsage.
	t.ackCommittedReport(p.Command)
	if _, ok := p.Command.(*fsm.RecordUsage); ok {
		t.usage.inFlight = false
	}
}

// commandAccepted does the follow-up work for a command that the state machine has applied.
func (t *Term) commandAccepted(c fsm.Command) {
	if n, ok := c.(*fsm.SubmitNode); ok { // a node of an aggregation's tree, not of the cluster
		t.nodeProposalDone(n, nil)
	}
	q, ok := c.(*fsm.QuarantineSpec)
	if !ok {
		return
	}
	// A spec (the description of a job, whose digest is the job's ID) is quarantined for one tenant only. If another
	// tenant has submitted the same spec, the job stays live in the replicated state although the scheduler has ended
	// it. The job must then be given to the scheduler again.
	j := t.replicatedJob(fsm.JobID(q.Spec))
	if j == nil || !j.IsLive() || t.acceptIndexes[j.ID] != j.AcceptIndex {
		return
	}
	if v, ok := t.scheduler.Job(scheduler.JobID(j.ID)); ok && v.State == scheduler.JobEnded {
		t.removeJob(j.ID, nil)
		t.addJob(j)
	}
}

// commandRefused does the follow-up work for a command that the state machine has refused.
func (t *Term) commandRefused(c fsm.Command, answer *fault.Error) {
	if n, ok := c.(*fsm.SubmitNode); ok {
		t.nodeProposalDone(n, answer)
	}
	// QuarantineSpec is refused if the quarantine list is full, but the job must still end.
	if q, ok := c.(*fsm.QuarantineSpec); ok {
		t.propose(&fsm.FailJob{Job: fsm.JobID(q.Spec), Code: fault.CodeQuarantined, Reason: q.Reason})
		return
	}
	r, ok := c.(*fsm.ReleaseJob)
	if !ok {
		return
	}
	// ReleaseJob makes a proof final (release.go). After a refusal, the release is reconsidered after a delay. By then
	// the voters may have changed, or an operator may have lifted the freeze (suspension) of the job's circuit family.
	if a := t.pendingReleases[r.Job]; a != nil && a.digest == r.ProofDigest {
		a.proposing, a.proposalRefused = false, true
		a.gather.SetVoters(t.cfg.Voters())
		a.retryAt = t.cfg.Now().Add(releaseRetryDelay)
	}
}
