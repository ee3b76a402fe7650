package remote

import (
	"context"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/caller"
)

// ListJobs reads the pages of a list of jobs, until it has limit jobs or the list ends.
func ListJobs(ctx context.Context, from *caller.Caller, req *rppv1.ListRequest, limit int) ([]*rppv1.Job, error) {
	var jobs []*rppv1.Job
	for {
		req.Limit = uint32(min(limit-len(jobs), api.ListCountMax))
		resp, err := from.Jobs.List(ctx, connect.NewRequest(req))
		if err != nil {
			return nil, err
		}
		jobs = append(jobs, resp.Msg.Jobs...)
		if req.Page = resp.Msg.NextPage; req.Page == "" || len(jobs) >= limit {
			return jobs, nil
		}
	}
}
