package jobs

import (
	"context"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
)

// Attend records that the caller of an attached job is present, and returns the job.
func (js *Service) Attend(ctx context.Context, caller api.Caller, req *rppv1.AttendRequest) (*rppv1.AttendResponse, error) {
	job, err := js.find(ctx, req.Id, "", "")
	if err != nil {
		return nil, err
	}
	if jobspec.KindOfJob(&job.Statement).Witness != jobspec.FromCaller {
		return nil, fault.New(fault.CodeField, "id: job %s is not attached, so it does not need its caller", job.ID)
	}
	again, err := js.Leader.Attend(ctx, job.ID, fsm.NodeID(caller.ID))
	if err != nil {
		return nil, err
	}
	return &rppv1.AttendResponse{Job: js.messageFor(ctx, job, caller.Tenant), AgainMs: again.Milliseconds()}, nil
}

// submittedMessage is messageFor for the response to Submit, which also counts as a call of Attend.
func (js *Service) submittedMessage(ctx context.Context, caller api.Caller, job *fsm.Job, tenant string) *rppv1.Job {
	if jobspec.KindOfJob(&job.Statement).Witness == jobspec.FromCaller {
		_, _ = js.Leader.Attend(ctx, job.ID, fsm.NodeID(caller.ID)) // the job is accepted, and the caller attends it at the next leader
	}
	return js.messageFor(ctx, job, tenant)
}
