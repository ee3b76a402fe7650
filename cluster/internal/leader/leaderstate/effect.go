package leaderstate

import (
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
)

// Effect is an action that a Term (the leader's state for one Raft term) asks its owner, the code that drives it, to
// perform. It is one of the types below. Where a type says that its result goes to a method of Term, the owner must
// call that method exactly once, unless the term ends first. Unexported fields are for the Term's own use.
type Effect interface{ effect() }

// Send asks the owner to send a message to a worker, after the earlier messages of that session. If InlineWitness is
// set, the message is a grant into which the owner must first load the job's witness. If loading fails, the owner calls
// Term.WithdrawGrant.
type Send struct {
	To            *Session
	Message       *internalv1.LeaderMessage
	InlineWitness bool
}

// CloseSession asks the owner to close a session's stream.
type CloseSession struct {
	Session *Session
	Cause   error
}

// RequestReceipt asks the owner to get a receipt from a voter: a signed statement that the voter has stored and
// verified a proof. The result goes to Term.ReceiptAnswered.
type RequestReceipt struct {
	Voter   fsm.NodeID
	Request majority.ReceiptRequest
	pending *pendingRelease
}

// Propose asks the owner to wait for Delay, and then to make one attempt to commit a command to the Raft log. The
// attempt is limited by ProposeTimeout. The result goes to Term.ProposeDone.
type Propose struct {
	Command fsm.Command
	Data    []byte // the encoded Command
	Delay   time.Duration
}

// RunReference asks the owner to prove a job with the reference prover, which uses this node's portable CPU kernels.
// The result goes to Term.ReferenceDone.
type RunReference struct{ Job *fsm.Job }

// RunAudit asks the owner to repeat the steps of an invalid split proof with the reference prover (see audit.go). The
// result goes to Term.AuditDone.
type RunAudit struct {
	Job   *fsm.Job
	Group *internalv1.Crew // the group of devices, which determines how the proof was divided
	audit *audit
}

// PlanAggregation asks the owner to compute the Tree of an aggregation from the specs of its inputs. The result goes to
// Term.AggregationPlanned.
type PlanAggregation struct {
	Layout *fsm.AggregationLayout
	Specs  [][]byte
	of     *aggregation
}

// ListPlans asks the owner to compute the ways in which a job can be proved (see plans.go). The result goes to
// Term.PlansListed.
type ListPlans struct{ Job *fsm.Job }

// StoreTimeline asks the owner to store the timeline of a job that has ended.
type StoreTimeline struct {
	Job      *fsm.Job
	Timeline *rppv1.Timeline
}

func (RunAudit) effect()        {}
func (ListPlans) effect()       {}
func (PlanAggregation) effect() {}
func (StoreTimeline) effect()   {}
func (Send) effect()            {}
func (CloseSession) effect()    {}
func (RequestReceipt) effect()  {}
func (Propose) effect()         {}
func (RunReference) effect()    {}
