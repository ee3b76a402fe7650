package jobs

import (
	"context"
	"slices"
	"strings"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
)

// largeTreeInputs is the number of inputs above which a request for the tree counts as a large call.
const largeTreeInputs = 256

// Get returns an aggregation, and its tree if the request asks for it.
func (svc *Aggregations) Get(ctx context.Context, _ api.Caller, req *rppv1.GetAggregationRequest) (*rppv1.GetAggregationResponse, error) {
	a, err := svc.find(ctx, req.Tenant, req.Id)
	if err != nil {
		return nil, err
	}
	resp := &rppv1.GetAggregationResponse{Aggregation: svc.message(a)}
	if !req.Tree && !req.Specs {
		return resp, nil
	}
	if len(a.Inputs) > largeTreeInputs {
		if err := api.AdmitLargeAnswer(ctx); err != nil {
			return nil, err
		}
	}
	resp.Tree = svc.tree(ctx, a, req.Specs)
	return resp, nil
}

// List returns the newest aggregations that match the request.
func (svc *Aggregations) List(ctx context.Context, _ api.Caller, req *rppv1.ListAggregationsRequest) (*rppv1.ListAggregationsResponse, error) {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	var all []*fsm.Aggregation
	svc.Machine.View(func(s *fsm.State) { all = s.Aggregations(req.Tenant) })
	resp := &rppv1.ListAggregationsResponse{}
	for _, a := range all {
		if req.State != 0 && req.State != stateOf(a) || len(req.Job) > 0 && !contains(a, fsm.JobID(req.Job)) {
			continue
		}
		if !strings.HasPrefix(a.ID.String(), req.IdPrefix) {
			continue
		}
		if resp.Total++; resp.Total <= req.Limit {
			resp.Aggregations = append(resp.Aggregations, svc.message(a))
		}
	}
	return resp, nil
}

func contains(a *fsm.Aggregation, job fsm.JobID) bool {
	return a.Root == job || slices.Contains(a.Jobs, job) || slices.ContainsFunc(a.Inputs, func(in fsm.Input) bool { return in.Job == job })
}

// find returns an aggregation of the tenant, or of any tenant if tenant is empty.
func (svc *Aggregations) find(ctx context.Context, tenant string, id []byte) (*fsm.Aggregation, error) {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	var a *fsm.Aggregation
	svc.Machine.View(func(s *fsm.State) { a, _ = s.Aggregation(fsm.AggregationID(id)) })
	if a == nil || tenant != "" && a.Tenant != tenant {
		return nil, fsm.NoAggregationError(fsm.AggregationID(id))
	}
	return a, nil
}

func stateOf(a *fsm.Aggregation) rppv1.JobState {
	if a.IsLive() {
		return rppv1.JobState_JOB_STATE_RUNNING
	}
	return rppv1.JobState(a.State)
}

func (svc *Aggregations) message(a *fsm.Aggregation) *rppv1.Aggregation {
	m := &rppv1.Aggregation{
		Id: a.ID[:], Tenant: a.Tenant, State: stateOf(a), Code: string(a.Code), Reason: a.Reason, FailedJob: optionalID(a.Culprit),
		AcceptedMs: a.AcceptedMS, FinishedMs: a.FinishedMS, Set: a.Set[:], Seal: a.Seal, History: a.History, Root: a.Root[:],
		Inputs: uint32(len(a.Inputs)), Nodes: uint32(len(a.Nodes)), Leaves: a.Leaves,
	}
	if a.Code != "" {
		m.Remedy = fault.New(a.Code, "").Remedy
	}
	svc.Machine.View(func(s *fsm.State) {
		p := s.Progress(a)
		m.InputsReleased, m.NodesReleased = uint32(p.InputsReleased), uint32(p.NodesReleased)
		if why := s.CheckAggregationRunnable(a); why != nil && a.IsLive() {
			m.Held = why.Message
		}
	})
	return m
}

// optionalID returns no bytes for the zero ID.
func optionalID(id [32]byte) []byte {
	if id == ([32]byte{}) {
		return nil
	}
	return id[:]
}
