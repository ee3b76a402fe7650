package jobs

import (
	"cmp"
	"context"
	"strconv"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/telemetry"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cluster/state/keys"
	"rpp-node/prover/aggregate"
)

// Aggregations implements AggregateService.
type Aggregations struct {
	Self      *self.Self
	Machine   *fsm.Machine   // nil on a worker
	Leader    *leader.Leader // nil on a worker
	Telemetry *telemetry.Telemetry
	Commit    self.Committer
	Jobs      *Service
}

// Submit accepts an aggregation.
func (svc *Aggregations) Submit(ctx context.Context, caller api.Caller, req *rppv1.SubmitAggregationRequest) (_ *rppv1.SubmitAggregationResponse, refusal error) {
	defer func() { svc.Telemetry.CountRefusal(ctx, refusal) }()
	if err := svc.checkOffered(ctx); err != nil {
		return nil, err
	}
	head, jobs := jobspec.SplitInputs(req)
	inputs := make([]fsm.Input, len(jobs))
	for i, in := range jobs {
		inputs[i] = fsm.Input{Job: fsm.JobID(in.Job), Loose: in.Loose}
	}
	result, err := svc.Leader.Aggregate(ctx, leader.Aggregate{
		Tenant: req.Tenant, History: req.History, Seal: req.Seal, Class: uint8(keys.ClassOf(fsm.AggregateFamily)), Inputs: inputs, Head: head,
		Propose: func(c fsm.Command) (*fsm.Result, error) { return svc.Commit.Step(ctx, caller, c, acceptanceNote(c)) },
	})
	if err != nil {
		return nil, err
	}
	return &rppv1.SubmitAggregationResponse{Aggregation: svc.message(result.Aggregation), Existing: result.Existing}, nil
}

func acceptanceNote(c fsm.Command) fsm.AuditNote {
	a, ok := c.(*fsm.SubmitAggregation)
	if !ok {
		return fsm.AuditNote{}
	}
	return fsm.NewAuditNote("aggregation.accept", a.ID().String(),
		"tenant", a.Tenant, "inputs", strconv.Itoa(len(a.Inputs)), "root", a.Root.String(), "history", a.History)
}

// Import accepts an aggregate file as a job.
func (svc *Aggregations) Import(ctx context.Context, caller api.Caller, req *rppv1.ImportAggregateRequest) (_ *rppv1.ImportAggregateResponse, refusal error) {
	defer func() { svc.Telemetry.CountRefusal(ctx, refusal) }()
	if err := svc.checkOffered(ctx); err != nil {
		return nil, err
	}
	resp, err := svc.Jobs.Import(ctx, caller, req.Tenant, req.AggregateFile)
	if err != nil {
		return nil, err
	}
	return &rppv1.ImportAggregateResponse{Job: resp.Job, Existing: resp.Existing}, nil
}

// checkOffered returns an error if the cluster's security floor rules aggregates out.
func (svc *Aggregations) checkOffered(ctx context.Context) error {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return err
	}
	floor := svc.Jobs.Policy.SecurityFloor()
	if bits := aggregate.SetOf(svc.Self.ChainID).Bits(); bits < floor {
		refusal := fault.New(fault.CodeFloor, "an aggregate has %.2f proven bits of security, but the cluster's security floor is %g bits", bits, floor)
		refusal.Remedy = "use a bundle instead, or ask an operator to lower cluster.security_floor"
		return refusal
	}
	return nil
}

// Cancel ends an aggregation and its unfinished nodes.
func (svc *Aggregations) Cancel(ctx context.Context, caller api.Caller, req *rppv1.CancelAggregationRequest) (*rppv1.CancelAggregationResponse, error) {
	a, err := svc.find(ctx, req.Tenant, req.Id)
	if err != nil {
		return nil, err
	}
	if a.State != fsm.Cancelled { // the call may be repeated
		note := fsm.NewAuditNote("aggregation.cancel", a.ID.String(), "tenant", a.Tenant)
		result, err := svc.Commit.Finish(ctx, caller, &fsm.CancelAggregation{Tenant: a.Tenant, ID: a.ID}, note, nil)
		if err != nil {
			return nil, err
		}
		a = cmp.Or(result.Aggregation, a)
	}
	return &rppv1.CancelAggregationResponse{Aggregation: svc.message(a)}, nil
}
