package remote

import (
	"context"
	"encoding/hex"
	"fmt"
	"math"
	"slices"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/prover/plaintext"
)

// ListJobs reads the pages of a list of jobs, until it has limit jobs or the list ends.
func ListJobs(ctx context.Context, from *caller.Caller, req *rppv1.ListRequest, limit int) ([]*rppv1.Job, error) {
	return FilterJobs(ctx, from, req, limit, nil)
}

// FilterJobs is like ListJobs, but returns only the jobs that keep accepts. A nil function accepts every job.
func FilterJobs(ctx context.Context, from *caller.Caller, req *rppv1.ListRequest, limit int, keep func(*rppv1.Job) bool) ([]*rppv1.Job, error) {
	var jobs []*rppv1.Job
	for {
		req.Limit = api.ListCountMax
		if keep == nil {
			req.Limit = uint32(min(limit-len(jobs), api.ListCountMax))
		}
		resp, err := from.Jobs.List(ctx, connect.NewRequest(req))
		if err != nil {
			return nil, err
		}
		for _, job := range resp.Msg.Jobs {
			if len(jobs) < limit && (keep == nil || keep(job)) {
				jobs = append(jobs, job)
			}
		}
		if req.Page = resp.Msg.NextPage; req.Page == "" || len(jobs) == limit {
			return jobs, nil
		}
	}
}

// JobIDs returns the whole IDs of the jobs that a user has named, each by its ID, the first digits of its ID, or its
// idempotency key. A whole ID is never read as a key, because a dishonest cluster could then substitute another job.
// tenant limits the search for keys, and may be empty.
func JobIDs(ctx context.Context, from *caller.Caller, tenant string, typed ...string) ([][]byte, error) {
	known, err := idsToComplete(ctx, from, typed)
	if err != nil {
		return nil, err
	}
	ids := make([][]byte, len(typed))
	for i, text := range typed {
		switch digits := cli.CleanID(text); {
		case cli.IsShortID(digits):
			ids[i], err = cli.CompleteID("job", digits, known, fault.CodeNoJob)
			if fault.Is(err, fault.CodeNoJob) {
				ids[i], err = JobWithKey(ctx, from, tenant, text)
			}
		case cli.BeginsID(digits):
			ids[i], err = hex.DecodeString(digits)
		default:
			ids[i], err = JobWithKey(ctx, from, tenant, text)
		}
		if err != nil {
			return nil, err
		}
	}
	return ids, nil
}

// idsToComplete lists the jobs once, and only if an ID is shortened. The list has no limit, because an older job can
// make the digits ambiguous.
func idsToComplete(ctx context.Context, from *caller.Caller, typed []string) (ids [][]byte, err error) {
	if !slices.ContainsFunc(typed, cli.IsShortID) {
		return nil, nil
	}
	req := &rppv1.ListRequest{}
	if len(typed) == 1 {
		req.Search = cli.CleanID(typed[0])
	}
	jobs, err := ListJobs(ctx, from, req, math.MaxInt)
	for _, job := range jobs {
		ids = append(ids, job.Id)
	}
	return ids, err
}

// JobWithKey returns the ID of the job with an idempotency key, for a text that is not the ID of any job. An operator
// or an auditor who names no tenant searches the jobs of all tenants.
func JobWithKey(ctx context.Context, from *caller.Caller, tenant, key string) ([]byte, error) {
	if tenant == "" && from.Identity.Tenant == "" {
		return searchKey(ctx, from, key)
	}
	resp, err := from.Jobs.Get(ctx, connect.NewRequest(&rppv1.GetRequest{IdempotencyKey: key, Tenant: tenant}))
	switch {
	case err == nil:
		return resp.Msg.Job.GetId(), nil
	case fault.Is(api.FromError(err), fault.CodeNoJob):
		return nil, noSuchJob(key)
	}
	return nil, err
}

// searchKey finds a key among the jobs of all tenants.
func searchKey(ctx context.Context, from *caller.Caller, key string) ([]byte, error) {
	hasKey := func(j *rppv1.Job) bool {
		return slices.ContainsFunc(j.Subscriptions, func(s *rppv1.Subscription) bool { return s.IdempotencyKey == key })
	}
	jobs, err := FilterJobs(ctx, from, &rppv1.ListRequest{Search: key}, 2, hasKey)
	switch {
	case err != nil:
		return nil, err
	case len(jobs) == 0:
		return nil, noSuchJob(key)
	case len(jobs) > 1:
		return nil, exit.UsageError(fmt.Errorf("several jobs have the key %s, such as %x and %x; pass an ID, or --tenant", plaintext.Quote(key), jobs[0].Id, jobs[1].Id))
	}
	return jobs[0].Id, nil
}

func noSuchJob(typed string) error {
	if cli.IsShortID(typed) {
		return fault.New(fault.CodeNoJob, "no job ID starts with %s, and no job has that key", cli.CleanID(typed))
	}
	return fault.New(fault.CodeNoJob, "no job has the key %s, and an ID needs at least its first %d hexadecimal digits", plaintext.Quote(typed), cli.IDDigitsLeast)
}
