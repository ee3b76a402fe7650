package jobs

import (
	"context"
	"encoding/hex"
	"slices"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/definition/spec"
)

// ListHistories returns the histories of a tenant, or of all tenants.
func (svc *Aggregations) ListHistories(ctx context.Context, _ api.Caller, req *rppv1.ListHistoriesRequest) (*rppv1.ListHistoriesResponse, error) {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	var all []fsm.History
	svc.Machine.View(func(s *fsm.State) { all = s.Histories(req.Tenant) })
	resp := &rppv1.ListHistoriesResponse{}
	for _, h := range all {
		resp.Histories = append(resp.Histories, svc.historyMessage(ctx, h))
	}
	return resp, nil
}

// GetHistory returns one of a tenant's histories.
func (svc *Aggregations) GetHistory(ctx context.Context, _ api.Caller, req *rppv1.GetHistoryRequest) (*rppv1.GetHistoryResponse, error) {
	history, err := svc.findHistory(ctx, req.Tenant, req.Name)
	if err != nil {
		return nil, err
	}
	return &rppv1.GetHistoryResponse{History: history}, nil
}

// RemoveHistory deletes the name of a history.
func (svc *Aggregations) RemoveHistory(ctx context.Context, caller api.Caller, req *rppv1.RemoveHistoryRequest) (*rppv1.RemoveHistoryResponse, error) {
	history, err := svc.findHistory(ctx, req.Tenant, req.Name)
	if err != nil {
		return nil, err
	}
	resp := &rppv1.RemoveHistoryResponse{History: history}
	note := fsm.NewAuditNote("history.remove", req.Name, "tenant", req.Tenant, "head", hex.EncodeToString(history.Head.GetId()))
	if _, err := svc.Commit.Finish(ctx, caller, &fsm.RemoveHistory{Tenant: req.Tenant, Name: req.Name}, note, resp); err != nil {
		return nil, err
	}
	return resp, nil
}

// RewindHistory moves a history back to an earlier head.
func (svc *Aggregations) RewindHistory(ctx context.Context, caller api.Caller, req *rppv1.RewindHistoryRequest) (*rppv1.RewindHistoryResponse, error) {
	former, err := svc.findHistory(ctx, req.Tenant, req.Name)
	if err != nil {
		return nil, err
	}
	note := fsm.NewAuditNote("history.rewind", req.Name, "tenant", req.Tenant, "head", hex.EncodeToString(req.To), "former", hex.EncodeToString(former.Head.GetId()))
	if _, err := svc.Commit.Finish(ctx, caller, &fsm.RewindHistory{Tenant: req.Tenant, Name: req.Name, To: fsm.JobID(req.To)}, note, nil); err != nil {
		return nil, err
	}
	history, err := svc.findHistory(ctx, req.Tenant, req.Name)
	return &rppv1.RewindHistoryResponse{History: history}, err
}

func (svc *Aggregations) findHistory(ctx context.Context, tenant, name string) (*rppv1.AggregateHistory, error) {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	var h fsm.History
	var found bool
	if svc.Machine.View(func(s *fsm.State) { h, found = s.History(tenant, name) }); !found {
		return nil, fsm.NoHistoryError(tenant, name)
	}
	m := svc.historyMessage(ctx, h)
	svc.Machine.View(func(s *fsm.State) {
		for _, e := range slices.Backward(h.Heads()) {
			j, _ := s.Job(e.Job)
			m.Heads = append(m.Heads, &rppv1.HistoryHead{Job: e.Job[:], Appends: h.AppendCount - uint64(len(m.Heads)), Leaves: leavesOf(j), AppendedMs: e.AtMS})
		}
	})
	return m, nil
}

func (svc *Aggregations) historyMessage(ctx context.Context, h fsm.History) *rppv1.AggregateHistory {
	m := &rppv1.AggregateHistory{Tenant: h.Tenant, Name: h.Name, UpdatedMs: h.UpdatedMS, Appending: optionalID(h.Appending)}
	var head *fsm.Job
	if svc.Machine.View(func(s *fsm.State) { head, _ = s.Job(h.Head) }); head == nil {
		return m
	}
	m.Head, m.Leaves = svc.Jobs.Message(ctx, head), leavesOf(head)
	return m
}

// leavesOf returns the number of proofs that a head covers, or 0 if the job is nil or its record is unreadable.
func leavesOf(head *fsm.Job) uint32 {
	if head == nil {
		return 0
	}
	if sp, err := spec.Decode(head.Spec); err == nil {
		if record, err := aggregate.RecordOf(sp); err == nil {
			return record.Count
		}
	}
	return 0
}
