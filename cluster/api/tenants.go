package api

import (
	"cmp"
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// deletedJobsMax bounds the jobs that one request names for deletion.
const deletedJobsMax = 1024

// Tenants is the backend of TenantService, which administers the accounts that own jobs. If a request names no tenant,
// the Server fills in the caller's tenant. The field stays empty only in List and Usage, for a caller who may access
// all tenants.
type Tenants interface {
	List(context.Context, Caller, *rppv1.ListTenantsRequest) (*rppv1.ListTenantsResponse, error)
	Set(context.Context, Caller, *rppv1.SetTenantRequest) (*rppv1.SetTenantResponse, error)
	Suspend(context.Context, Caller, *rppv1.SuspendTenantRequest) (*rppv1.SuspendTenantResponse, error)
	CancelJobs(context.Context, Caller, *rppv1.CancelTenantJobsRequest) (*rppv1.CancelTenantJobsResponse, error)
	DeleteJobs(context.Context, Caller, *rppv1.DeleteJobsRequest) (*rppv1.DeleteJobsResponse, error)
	Usage(context.Context, Caller, *rppv1.UsageRequest) (*rppv1.UsageResponse, error)
}

// tenantService serves TenantService.
type tenantService struct{ s *Server }

func (t tenantService) List(ctx context.Context, req *rppv1.ListTenantsRequest) (*rppv1.ListTenantsResponse, error) {
	return handleUnary(ctx, t.s, req, func(r *rppv1.ListTenantsRequest) error {
		return firstError(checkTenant("tenant", r.Tenant), resolveTenant(ctx, &r.Tenant, false))
	}, t.s.Tenants.List)
}

func (t tenantService) Set(ctx context.Context, req *rppv1.SetTenantRequest) (*rppv1.SetTenantResponse, error) {
	return handleUnary(ctx, t.s, req, func(r *rppv1.SetTenantRequest) error {
		switch {
		case r.Weight == nil && r.Jobs == nil && r.Devices == nil && r.StoredBytes == nil:
			return badField("weight, jobs, devices, stored_bytes", "at least one of them is required")
		case r.Tenant == "*": // "*" sets the default limits of all tenants.
			return nil
		}
		return firstError(checkTenant("tenant", r.Tenant), resolveTenant(ctx, &r.Tenant, true))
	}, t.s.Tenants.Set)
}

func (t tenantService) Suspend(ctx context.Context, req *rppv1.SuspendTenantRequest) (*rppv1.SuspendTenantResponse, error) {
	return handleUnary(ctx, t.s, req, func(r *rppv1.SuspendTenantRequest) error {
		if r.Resume != (r.Reason == "") {
			return badField("reason", "is required to suspend a tenant, and is not allowed with resume")
		}
		return firstError(checkTenant("tenant", r.Tenant), resolveTenant(ctx, &r.Tenant, true))
	}, t.s.Tenants.Suspend)
}

func (t tenantService) CancelJobs(ctx context.Context, req *rppv1.CancelTenantJobsRequest) (*rppv1.CancelTenantJobsResponse, error) {
	return handleUnary(ctx, t.s, req, func(r *rppv1.CancelTenantJobsRequest) error {
		return firstError(checkTenant("tenant", r.Tenant), resolveTenant(ctx, &r.Tenant, true))
	}, t.s.Tenants.CancelJobs)
}

func (t tenantService) DeleteJobs(ctx context.Context, req *rppv1.DeleteJobsRequest) (*rppv1.DeleteJobsResponse, error) {
	return handleUnary(ctx, t.s, req, func(r *rppv1.DeleteJobsRequest) error {
		if r.Fetched != (len(r.Jobs) == 0) { // Fetched selects jobs whose proofs the tenant has downloaded.
			return badField("jobs, fetched", "exactly one of them is required")
		}
		return firstError(checkEach("jobs", r.Jobs, deletedJobsMax, checkDigest), checkTenant("tenant", r.Tenant), resolveTenant(ctx, &r.Tenant, true))
	}, t.s.Tenants.DeleteJobs)
}

func (t tenantService) Usage(ctx context.Context, req *rppv1.UsageRequest) (*rppv1.UsageResponse, error) {
	return handleUnary(ctx, t.s, req, func(r *rppv1.UsageRequest) error {
		isEmptyPeriod := r.UntilMs != 0 && r.UntilMs <= r.SinceMs
		if r.SinceMs < 0 || isEmptyPeriod {
			return badField("since_ms", "must not be negative, and must be before until_ms")
		}
		r.Period = cmp.Or(r.Period, "day")
		return firstError(checkOneOf("period", r.Period, "hour", "day", "month", "total"), checkTenant("tenant", r.Tenant), resolveTenant(ctx, &r.Tenant, false))
	}, t.s.Tenants.Usage)
}
