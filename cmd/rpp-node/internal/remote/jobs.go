package remote

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/prover/platform/plaintext"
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
		resp, err := from.Jobs.List(ctx, req)
		if err != nil {
			return nil, err
		}
		for _, job := range resp.Jobs {
			if len(jobs) < limit && (keep == nil || keep(job)) {
				jobs = append(jobs, job)
			}
		}
		if req.Page = resp.NextPage; req.Page == "" || len(jobs) == limit {
			return jobs, nil
		}
	}
}

// NamedJob is a job that a user has named.
type NamedJob struct {
	ID []byte
	// Request is nil unless the user has named the job by a key. Several requests, also of other tenants, may share a job.
	Request *rppv1.Subscription
}

// FindJobs finds the jobs that a user has named, each by its ID, the first digits of its ID, or its idempotency key.
// A whole ID is never read as a key, because a dishonest cluster could then substitute another job.
// tenant limits the search for keys, and may be empty.
func FindJobs(ctx context.Context, from *caller.Caller, tenant string, typed ...string) ([]NamedJob, error) {
	listed, err := jobsToComplete(ctx, from, typed)
	if err != nil {
		return nil, err
	}
	var known [][]byte
	for _, job := range listed {
		known = append(known, job.Id)
	}
	found := make([]NamedJob, len(typed))
	for i, text := range typed {
		switch digits := cli.CleanID(text); {
		case cli.IsShortID(digits):
			found[i].ID, err = cli.CompleteID("job", digits, known, fault.CodeNoJob)
			if err == nil {
				err = CheckNoOtherKey(listed, tenant, text)
			} else if fault.Is(err, fault.CodeNoJob) {
				found[i], err = JobWithKey(ctx, from, tenant, text)
			}
		case cli.BeginsID(digits):
			found[i].ID, err = hex.DecodeString(digits)
		default:
			found[i], err = JobWithKey(ctx, from, tenant, text)
		}
		if err != nil {
			return nil, err
		}
	}
	return found, nil
}

// JobIDs is like FindJobs, but returns only the whole IDs.
func JobIDs(ctx context.Context, from *caller.Caller, tenant string, typed ...string) (ids [][]byte, err error) {
	found, err := FindJobs(ctx, from, tenant, typed...)
	for _, job := range found {
		ids = append(ids, job.ID)
	}
	return ids, err
}

// jobsToComplete lists the jobs once, and only if an ID is shortened. The list has no limit, because an older job can
// make the digits ambiguous.
func jobsToComplete(ctx context.Context, from *caller.Caller, typed []string) ([]*rppv1.Job, error) {
	if !slices.ContainsFunc(typed, cli.IsShortID) {
		return nil, nil
	}
	req := &rppv1.ListRequest{}
	if len(typed) == 1 {
		req.Search = cli.CleanID(typed[0])
	}
	return ListJobs(ctx, from, req, math.MaxInt)
}

// CheckNoOtherKey refuses a shortened ID that is also the key of a job whose ID begins differently.
func CheckNoOtherKey(jobs []*rppv1.Job, tenant, typed string) error {
	for _, job := range withKey(jobs, tenant, typed) {
		if !strings.HasPrefix(hex.EncodeToString(job.ID), cli.CleanID(typed)) {
			return exit.UsageError(fmt.Errorf("%s is both the start of an ID and the key of job %x; pass that job's ID, or more digits of the other ID",
				plaintext.Quote(typed), job.ID))
		}
	}
	return nil
}

// withKey returns the requests that have a key. An empty tenant stands for all tenants.
func withKey(jobs []*rppv1.Job, tenant, key string) (found []NamedJob) {
	for _, job := range jobs {
		for _, s := range job.Subscriptions {
			if s.IdempotencyKey == key && (tenant == "" || s.Tenant == tenant) {
				found = append(found, NamedJob{ID: job.Id, Request: s})
			}
		}
	}
	return found
}

// JobWithKey returns the job with an idempotency key, for a text that is not the ID of any job. An operator
// or an auditor who names no tenant searches the jobs of all tenants.
func JobWithKey(ctx context.Context, from *caller.Caller, tenant, key string) (NamedJob, error) {
	switch {
	case strings.TrimSpace(key) == "":
		return NamedJob{}, exit.UsageError(errors.New("the job's ID or key is empty"))
	case tenant == "" && from.Identity.Tenant == "":
		return searchKey(ctx, from, key)
	}
	job, clusterKey, err := from.JobWithKey(ctx, tenant, key)
	switch {
	case err == nil:
		return NamedJob{ID: job.Id, Request: &rppv1.Subscription{Tenant: tenant, IdempotencyKey: clusterKey}}, nil
	case fault.Is(api.FromError(err), fault.CodeNoJob):
		return NamedJob{}, noSuchJob(key)
	}
	return NamedJob{}, err
}

// searchKey finds a key among the jobs of all tenants.
func searchKey(ctx context.Context, from *caller.Caller, key string) (NamedJob, error) {
	hasKey := func(j *rppv1.Job) bool { return len(withKey([]*rppv1.Job{j}, "", key)) > 0 }
	jobs, err := FilterJobs(ctx, from, &rppv1.ListRequest{Search: key}, 2, hasKey)
	if err != nil {
		return NamedJob{}, err
	}
	found := withKey(jobs, "", key)
	switch len(found) {
	case 0:
		return NamedJob{}, noSuchJob(key)
	case 1:
		return found[0], nil
	}
	return NamedJob{}, exit.UsageError(fmt.Errorf("several tenants use the key %s, such as %s and %s; pass an ID, or --tenant",
		plaintext.Quote(key), found[0].Request.Tenant, found[1].Request.Tenant))
}

func noSuchJob(typed string) error {
	if cli.IsShortID(typed) {
		return fault.New(fault.CodeNoJob, "no job ID starts with %s, and no job has that key", cli.CleanID(typed))
	}
	return fault.New(fault.CodeNoJob, "no job has the key %s, and an ID needs at least its first %d hexadecimal digits", plaintext.Quote(typed), cli.IDDigitsLeast)
}
