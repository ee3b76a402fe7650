package leaderstate

import (
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/release"
)

// Effect is what a term's owner is to do: one of the types below.
type Effect interface{ effect() }

// Send has a message sent, after those before it. With Inline it is a grant whose witness must be
// put in first; Term.WithdrawGrant hears if that fails.
type Send struct {
	To            *Session
	Message       *internalv1.LeaderMessage
	InlineWitness bool
}

// CloseSession ends a session's stream.
type CloseSession struct {
	Session *Session
	Cause   error
}

// RequestReceipt asks a voter for a receipt. Term.ReceiptAnswered hears of it once.
type RequestReceipt struct {
	Voter   fsm.NodeID
	Request release.ReceiptRequest
	pending *pendingRelease
}

// Propose makes one attempt to commit a command, after a pause. Term.ProposeDone hears of it once,
// within ProposeTimeout.
type Propose struct {
	Command fsm.Command
	Data    []byte
	Delay   time.Duration
}

// RunReference has a job proved on this node's portable kernels. Term.ReferenceDone hears of it once.
type RunReference struct{ Job *fsm.Job }

// RunAudit is Reference for the steps of a proof that is cut. Term.AuditDone hears of it once.
type RunAudit struct {
	Job   *fsm.Job
	Group *internalv1.Crew // says how it was cut
	audit *audit
}

// PlanAggregation has the tree of an aggregation planned from the specs of its inputs. Term.AggregationPlanned hears of it once.
type PlanAggregation struct {
	Layout *fsm.AggregationLayout
	Specs  [][]byte
	of     *aggregation
}

// ListPlans has the plans of a job computed from its circuit and its record. Term.PlansListed hears of it once.
type ListPlans struct{ Job *fsm.Job }

// StoreTimeline stores the timeline of a job that has ended.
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
