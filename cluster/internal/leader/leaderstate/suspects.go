package leaderstate

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// A hiding job asks for a zero-knowledge proof, and a faulty worker could leak its witness in a proof that is still
// valid. When a check of the job's split proof fails, the scheduler therefore keeps the job away from the workers that
// may be at fault, its suspects (scheduler/suspicion.go). The scheduler's memory is lost with its leader, so this file
// stores the suspects in the Raft log:
//
//  1. A worker reports a failed check, and the scheduler answers with the action RecordSuspects.
//  2. recordSuspects proposes the suspects to the log, and holds back the acknowledgement of the worker's report.
//  3. Once the state machine has answered, ProposeDone calls ackCommittedReport, and the worker can forget its report.
//
// If the leader fails before the commit, the worker still has the report, and repeats it to the next leader. If it
// fails afterwards, the next leader reads the suspects from the replicated job with suspectsOf.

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

// recordSuspects proposes a job's new list of suspects. If the log cannot hold that list, it proposes the job's failure
// instead, because the next leader could give the job to a suspect.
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
	// a.Report is the fence (the lease's ID) of the report that has caused the change, if there is such a report.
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

// ackCommittedReport acknowledges the report, if any, that has waited for the state machine's answer to command c.
func (t *Term) ackCommittedReport(c fsm.Command) {
	if fence, ok := t.reportsAwaitingCommit[c]; ok {
		delete(t.reportsAwaitingCommit, c)
		t.ackReport(fence)
	}
}
