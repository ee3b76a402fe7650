package jobs

import (
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/state/jobplan"
)

// Get returns a job. With a timeline, its figures are the same under a leader of 0.9.0, which sends no participants,
// leaves out the groups before a takeover, and gives no reason for a missing timeline.
func Get(ctx context.Context, from *caller.Caller, req *rppv1.GetRequest) (*rppv1.GetResponse, error) {
	resp, err := from.Jobs.Get(ctx, req)
	if err != nil || !req.Timeline || resp.Job == nil {
		return resp, err
	}
	unknown := resp.Job.WorkersUnknown
	if resp.Timeline == nil && unknown == "" {
		unknown = "no reachable voter has the job's timeline"
	}
	jobplan.Describe(resp.Timeline)
	jobplan.WorkersIn(resp.Timeline, unknown).SetIn(resp.Job)
	return resp, nil
}
