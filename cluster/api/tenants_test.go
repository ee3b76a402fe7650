package api

import (
	"context"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
)

// tenantBackend gives an empty answer to every call that reaches the backend.
type tenantBackend struct{ *fakeBackend }

func (d tenantBackend) List(ctx context.Context, c Caller, r *rppv1.ListTenantsRequest) (*rppv1.ListTenantsResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.ListTenantsResponse{})
}

func (d tenantBackend) Set(ctx context.Context, c Caller, r *rppv1.SetTenantRequest) (*rppv1.SetTenantResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.SetTenantResponse{})
}

func (d tenantBackend) Suspend(ctx context.Context, c Caller, r *rppv1.SuspendTenantRequest) (*rppv1.SuspendTenantResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.SuspendTenantResponse{})
}

func (d tenantBackend) CancelJobs(ctx context.Context, c Caller, r *rppv1.CancelTenantJobsRequest) (*rppv1.CancelTenantJobsResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.CancelTenantJobsResponse{})
}

func (d tenantBackend) DeleteJobs(ctx context.Context, c Caller, r *rppv1.DeleteJobsRequest) (*rppv1.DeleteJobsResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.DeleteJobsResponse{})
}

func (d tenantBackend) Usage(ctx context.Context, c Caller, r *rppv1.UsageRequest) (*rppv1.UsageResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.UsageResponse{})
}

func TestTenantCallsAreRefusedByTheMiddleware(t *testing.T) {
	w, n := solo(t)
	ctx := t.Context()
	one, operator := w.client(identity.Validator, "one", n).Tenants, w.client(identity.Operator, "", n).Tenants
	refused := func(want fault.Code) func(any, error) {
		return func(_ any, err error) {
			t.Helper()
			if !fault.Is(err, want) {
				t.Errorf("got %v, want %s", err, want)
			}
		}
	}
	denied, invalid := refused(fault.CodeDenied), refused(fault.CodeField)
	denied(one.List(ctx, &rppv1.ListTenantsRequest{Tenant: "two"}))
	denied(one.Usage(ctx, &rppv1.UsageRequest{Tenant: "two"}))
	denied(one.CancelJobs(ctx, &rppv1.CancelTenantJobsRequest{Tenant: "two"}))
	denied(one.DeleteJobs(ctx, &rppv1.DeleteJobsRequest{Tenant: "two", Fetched: true}))
	denied(one.Set(ctx, &rppv1.SetTenantRequest{Tenant: "one", Weight: new(uint32(9))}))
	denied(one.Suspend(ctx, &rppv1.SuspendTenantRequest{Tenant: "one", Resume: true}))

	invalid(operator.Set(ctx, &rppv1.SetTenantRequest{Tenant: "one"}))
	invalid(operator.Set(ctx, &rppv1.SetTenantRequest{Weight: new(uint32(9))}))
	invalid(operator.Suspend(ctx, &rppv1.SuspendTenantRequest{Tenant: "one"}))
	invalid(operator.Suspend(ctx, &rppv1.SuspendTenantRequest{Tenant: "*", Reason: "all"}))
	invalid(operator.CancelJobs(ctx, &rppv1.CancelTenantJobsRequest{}))
	invalid(operator.DeleteJobs(ctx, &rppv1.DeleteJobsRequest{Fetched: true}))
	invalid(one.DeleteJobs(ctx, &rppv1.DeleteJobsRequest{Jobs: [][]byte{digest(1)}, Fetched: true}))
	invalid(one.DeleteJobs(ctx, &rppv1.DeleteJobsRequest{}))
	invalid(one.DeleteJobs(ctx, &rppv1.DeleteJobsRequest{Jobs: [][]byte{{1}}}))
	invalid(one.Usage(ctx, &rppv1.UsageRequest{Period: "week"}))
	invalid(one.Usage(ctx, &rppv1.UsageRequest{SinceMs: 2, UntilMs: 1}))
	if calls := n.backend.count(); calls != 0 {
		t.Errorf("%d refused calls reached the backend", calls)
	}
}
