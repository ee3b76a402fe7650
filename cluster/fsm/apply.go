package fsm

// Result is what a command has done.
type Result struct {
	// Err is an error for whoever asked (*fault.Error), or what stopped the machine.
	Err error
	// Job is the job that the command was about, as it is now.
	Job *Job
	// Existing says that the job, the request, the circuit or the aggregation was known already.
	Existing bool
	// Token is the one that was spent.
	Token *Token
	// Request is the one that the command was about.
	Request *ApprovalRequest
	// Circuit is the registration that a PutCircuit made or found.
	Circuit *Circuit
	// Partial says that the command has done only a part of its work, and must be proposed again. A PutCircuit
	// or a DropCircuit has then only forgotten jobs.
	Partial bool
	// Count is the number of jobs that a CancelTenantJobs has cancelled, or that a DeleteJobs has deleted.
	Count int
	// Aggregation is the aggregation that the command was about, as it is now.
	Aggregation *Aggregation
	// Expired is how much an Expire has removed. If it is not zero, another may find more.
	Expired int
	// Repeated says that an earlier attempt of the same call has done this, so the command was not applied.
	Repeated bool
	// Audit is the record that every voter adds to its audit log, or nil.
	Audit *AuditEvent
	// TrustChanged says that a member has joined or left, or that the rules for certificates have changed.
	TrustChanged bool
	// Events are what subscribers are told.
	Events []Event
}

// transition is one command on its way into the state.
type transition struct {
	*State
	actor         string
	commandTimeMS int64 // the command's own time, which may be beyond the clock
	result        Result
}

func (t *transition) emit(e Event) {
	e.Index = t.applied
	t.result.Events = append(t.result.Events, e)
}

// Apply changes the state by one command, the one at that index of the log. A refused
// command changes only the index and the clock, one of a version that is not in force only
// the index: releases that cannot read it do the same.
func Apply(s *State, index uint64, c Command) Result {
	h := c.CommandHeader()
	s.applied = index
	if err := s.CheckLogVersion(c); err != nil {
		return Result{Err: err}
	}
	s.advanceClock(h.NowMS)
	t := &transition{State: s, actor: h.Actor, commandTimeMS: h.NowMS}
	if err := c.apply(t); err != nil {
		return Result{Err: err}
	}
	return t.result
}
