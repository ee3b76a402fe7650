package leaderstate

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/scheduler"
)

// A hiding job asks for a zero-knowledge proof. When a check of such a job's proof fails, the scheduler marks workers
// that took part as suspects, which must not be given the job again unless an audit clears them. This file stores the
// suspects in the Raft log, so that the restriction survives a change of leader.

// suspectsOf converts a job's replicated suspects to the scheduler's type. It returns nil if no suspects were ever
// recorded.
func suspectsOf(j *fsm.Job) *scheduler.Suspects {
	if j.Suspects.Revision == 0 {
		return nil
	}
	s := &scheduler.Suspects{Revision: j.Suspects.Revision}
	for _, name := range j.Suspects.Workers {
		s.Workers = append(s.Workers, scheduler.WorkerID(name))
	}
	return s
}

// recordSuspects proposes the suspects of a hiding job. If the log cannot hold them, the job fails, because the next
// leader could give it to a suspect.
func (t *Term) recordSuspects(a scheduler.RecordSuspects) {
	id := fsm.JobID(a.Job)
	t.cfg.Log.Warn("the suspects of a hiding job have changed", append(t.proofLogAttrs(id), "suspects", a.Suspects.Workers, "reason", a.Reason)...)
	c := &fsm.SuspectWorkers{Job: id, Suspects: fsm.Suspects{Revision: a.Suspects.Revision}}
	for _, w := range a.Suspects.Workers {
		c.Workers = append(c.Workers, string(w))
	}
	var command fsm.Command = c
	if err := t.checkRecordable(c); err != nil {
		reason := fsm.TruncateReason(a.Reason + ", but the cluster cannot record that: " + err.Message)
		command = &fsm.FailJob{Job: id, AcceptIndex: t.acceptIndexes[id], Code: fault.CodeSuspectWorkers, Reason: reason}
	}
	// Delay the acknowledgement of the report that caused the change; see ackCommittedReport.
	if p := t.parts[a.Report]; p != nil {
		p.awaitsCommit = true
		t.reportsAwaitingCommit[command] = a.Report
	}
	t.propose(command)
}

// checkRecordable returns an error if a command cannot be encoded, or needs a later log version than the cluster uses.
func (t *Term) checkRecordable(c fsm.Command) (refusal *fault.Error) {
	if _, err := fsm.Encode(c); err != nil {
		return fault.Of(err)
	}
	t.cfg.State.View(func(s *fsm.State) { refusal = s.CheckLogVersion(c) })
	return refusal
}

// ackCommittedReport acknowledges the report of a failed check, if one is waiting for the answer to command c. Until
// then the worker keeps the report, and would repeat it to the next leader if the command were lost.
func (t *Term) ackCommittedReport(c fsm.Command) {
	if fence, ok := t.reportsAwaitingCommit[c]; ok {
		delete(t.reportsAwaitingCommit, c)
		t.ackReport(fence)
	}
}
