package jobs

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/state/fsm"
)

// workerScanMax is how many jobs one call examines to find the jobs of a worker.
const workerScanMax = 1000

// List returns one page of the jobs that match the request.
func (js *Service) List(ctx context.Context, _ api.Caller, req *rppv1.ListRequest) (*rppv1.ListResponse, error) {
	if err := js.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	var page uint64
	if req.Page != "" {
		var err error
		if page, err = strconv.ParseUint(req.Page, 10, 64); err != nil {
			return nil, fault.New(fault.CodeField, "page: %q is not a page token from an earlier response", req.Page)
		}
	}
	lookUntil := js.Self.Now().Add(stretch.Timeout(timelineTimeout))
	resp := &rppv1.ListResponse{}
	var list []*fsm.Job
	var next uint64
	if req.SortBy == "" {
		list, next = js.pageOf(ctx, req, page, lookUntil, resp)
		if len(list) > 0 {
			resp.Page = strconv.FormatUint(list[0].AcceptIndex+1, 10)
		}
	} else {
		all, complete, err := js.sorted(ctx, req)
		if err != nil {
			return nil, err
		}
		list, next = pageAt(all, page, limitOf(req))
		resp.Sorted, resp.OlderLeftOut = uint32(len(all)), !complete
	}
	for _, job := range list {
		m := js.messageFor(ctx, job, req.Tenant)
		if req.State != 0 && m.State != req.State {
			continue
		}
		m.Subscriptions = subscriptions(job, req.Tenant)
		if req.WithWorkers || req.Worker != "" {
			js.workersOf(ctx, job, lookUntil).SetIn(m)
		}
		resp.Jobs = append(resp.Jobs, m)
	}
	if next != 0 {
		resp.NextPage = strconv.FormatUint(next, 10)
	}
	return resp, nil
}

func filterOf(req *rppv1.ListRequest) fsm.Filter {
	filter := fsm.Filter{
		Tenant: req.Tenant, State: stored(req.State), Family: req.Family, Search: strings.ToLower(req.Search),
		SinceMS: req.SinceMs, UntilMS: req.UntilMs, Ended: req.Worker != "",
	}
	copy(filter.Circuit[:], req.CircuitFingerprint)
	return filter
}

func limitOf(req *rppv1.ListRequest) int { return cmp.Or(int(req.Limit), 100) }

// pageOf returns the records of a page, and the next page, which is 0 after the last page. It counts in resp
// the jobs that it leaves out only because their workers are unknown.
func (js *Service) pageOf(ctx context.Context, req *rppv1.ListRequest, page uint64, lookUntil time.Time, resp *rppv1.ListResponse) (list []*fsm.Job, next uint64) {
	filter, limit := filterOf(req), limitOf(req)
	if req.Worker == "" {
		js.Machine.View(func(s *fsm.State) { list, next = s.Jobs(filter, page, limit) })
		return list, next
	}
	var candidates []*fsm.Job
	js.Machine.View(func(s *fsm.State) { candidates, next = s.Jobs(filter, page, workerScanMax) })
	for i, job := range candidates {
		// If the lookups take too long, the page ends early, so that no job is skipped.
		if i > 0 && (len(list) == limit || js.Self.Now().After(lookUntil)) {
			return list, candidates[i-1].AcceptIndex
		}
		if w := js.workersOf(ctx, job, time.Time{}); slices.Contains(w.Names, req.Worker) {
			list = append(list, job)
		} else if w.Unknown != "" {
			resp.WorkersUnknownCount++
			resp.WorkersUnknown = cmp.Or(resp.WorkersUnknown, w.Unknown)
		}
	}
	return list, next
}

// stored maps an API job state to the job state in the state machine.
func stored(s rppv1.JobState) fsm.JobState {
	if s == rppv1.JobState_JOB_STATE_RUNNING || s == rppv1.JobState_JOB_STATE_ASSEMBLED {
		return fsm.Accepted
	}
	return fsm.JobState(s)
}
