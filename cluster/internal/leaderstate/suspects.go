package leaderstate

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/scheduler"
)

// suspectsOf is scheduler.Job.Suspects.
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

// recordSuspects proposes the suspects of a hiding job. If the log cannot hold them, the job fails, because the next leader
// could give it to a suspect.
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
	if p := t.parts[a.Report]; p != nil {
		p.awaitsCommit = true
		t.reportsAwaitingCommit[command] = a.Report
	}
	t.propose(command)
}

// checkRecordable says why the log cannot hold a command.
func (t *Term) checkRecordable(c fsm.Command) (refusal *fault.Error) {
	if _, err := fsm.Encode(c); err != nil {
		return fault.Of(err)
	}
	t.cfg.State.View(func(s *fsm.State) { refusal = s.CheckLogVersion(c) })
	return refusal
}

// ackCommittedReport lets a coordinator drop the report of a failed check, once the command that records it has been answered.
// Until then, the coordinator would repeat the report to the next leader.
func (t *Term) ackCommittedReport(c fsm.Command) {
	if fence, ok := t.reportsAwaitingCommit[c]; ok {
		delete(t.reportsAwaitingCommit, c)
		t.ackReport(fence)
	}
}
