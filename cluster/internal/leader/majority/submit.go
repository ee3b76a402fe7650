package majority

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
)

// Next is what a submission needs.
type Next uint8

// The steps, in their order. A submission begins with Admit.
const (
	Admit   Next = iota // reserve its place; tell Admitted
	Store               // have every voter store and sync the witness; tell Stored once of each
	Wait                // nothing, until another voter answers
	Propose             // commit the command; tell Proposed
	Forget              // give the place back, then Answer
	Answer              // tell the client the Outcome
)

// Submit is one job's way to acceptance. Once it is answered, the job survives the loss of any
// minority of the voters.
type Submit struct {
	lacking, spare int // voters that must still store the witness, and that may still fail to
	storing        bool
	result         *fsm.Result
	err            error
}

// NewSubmit begins a submission to so many voters.
func NewSubmit(voters int) *Submit {
	return &Submit{lacking: quorum(voters), spare: voters - quorum(voters)}
}

// NewAttachedSubmit begins the submission of an attached job, whose witness no voter stores.
func NewAttachedSubmit() *Submit { return &Submit{} }

func quorum(voters int) int { return voters/2 + 1 }

// Admitted takes the scheduler's word.
func (s *Submit) Admitted(err error) Next {
	switch s.err = err; {
	case err != nil:
		return Answer
	case s.lacking == 0:
		return Propose
	}
	s.storing = true
	return Store
}

// Stored takes a voter's answer. Those that come after a decision change nothing.
func (s *Submit) Stored(err error) Next {
	if err == nil {
		s.lacking--
	} else {
		s.spare--
	}
	switch {
	case !s.storing, s.lacking > 0 && s.spare >= 0:
		return Wait
	case s.lacking == 0:
		s.storing = false
		return Propose
	case fault.Of(err).Kind == fault.NoSpace, fault.Is(err, fault.CodeStorageQuota):
		return s.Abandon(fault.Of(err))
	}
	return s.Abandon(fault.New(fault.CodeNoQuorum, "the witness could not be stored on a majority of voters: %w", err))
}

// Abandon ends the wait for the voters.
func (s *Submit) Abandon(why error) Next {
	s.storing, s.err = false, why
	return Forget
}

// Proposed takes the state machine's answer. A job that was released long ago needs no place.
func (s *Submit) Proposed(r *fsm.Result, err error) Next {
	if s.result, s.err = r, err; err != nil || !r.Job.IsLive() {
		return Forget
	}
	return Answer
}

// Outcome is what the client is told.
func (s *Submit) Outcome() (*fsm.Result, error) { return s.result, s.err }
