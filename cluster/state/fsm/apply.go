package fsm

// Result describes the effect of one command. A command sets only the fields that concern it, and a refused command
// sets only Err.
type Result struct {
	// Err is the reason why the command was refused (a *fault.Error). Machine.Apply may also set it to an
	// *UnreadableError, or to the error that stopped the machine.
	Err error
	// Job is the job that the command was about, after the command.
	Job *Job
	// Existing is true if the job, approval request, circuit or aggregation existed before the command.
	Existing bool
	// Token is the single-use token for joining the cluster that the command has spent.
	Token *Token
	// Request is the approval request that the command was about.
	Request *ApprovalRequest
	// Circuit is the registration that a PutCircuit or a RenameCircuit has made or found.
	Circuit *Circuit
	// Partial is true if the command has done only some of its work, and must be proposed again. A PutCircuit or a
	// DropCircuit has then only removed finished jobs, and has not yet changed any circuit.
	Partial bool
	// Count is the number of jobs that a CancelTenantJobs has cancelled, or that a DeleteJobs has deleted.
	Count int
	// Aggregation is the aggregation that the command was about, after the command.
	Aggregation *Aggregation
	// Expired is the number of items that an Expire has removed or ended. If it is not zero, another Expire may find more.
	Expired int
	// Repeated is true if an earlier attempt of the same API call has already done the work, so the command was not
	// applied. See Call.
	Repeated bool
	// Audit is the record that every voter adds to its audit log, or nil.
	Audit *AuditEvent
	// TrustChanged is true if the command may have changed which certificates a node accepts, for example because a
	// member has joined or left.
	TrustChanged bool
	// Events are the changes that the Machine publishes to its subscribers.
	Events []Event
}

// transition is the context in which one command is applied. It modifies the State in place, and collects the Result.
// There is no rollback, so a command must make all of its checks before its first change.
type transition struct {
	*State
	actor         string // the member that requested the command, from the command's Header
	commandTimeMS int64  // the command's timestamp, which may differ from State.nowMS; see advanceClock
	result        Result
}

func (t *transition) emit(e Event) {
	e.Index = t.applied
	t.result.Events = append(t.result.Events, e)
}

// Apply applies c, the command at that index of the Raft log, to s. A refused command changes only the applied index
// and the clock. A command that belongs to a log version which the cluster has not enabled (see finalise.go) changes
// only the index, because the same happens on a node whose software is too old to decode the command.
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
