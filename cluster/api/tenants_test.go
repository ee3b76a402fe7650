package api

import (
	"testing"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/identity"
)

// tenantDesk has no methods of its own, so a call that reaches the backend fails with an internal error.
type tenantDesk struct{ Tenants }

func TestTenantCallsAreRefusedAtTheEdge(t *testing.T) {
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
	denied(one.List(ctx, connect.NewRequest(&rppv1.ListTenantsRequest{Tenant: "two"})))
	denied(one.Usage(ctx, connect.NewRequest(&rppv1.UsageRequest{Tenant: "two"})))
	denied(one.CancelJobs(ctx, connect.NewRequest(&rppv1.CancelTenantJobsRequest{Tenant: "two"})))
	denied(one.DeleteJobs(ctx, connect.NewRequest(&rppv1.DeleteJobsRequest{Tenant: "two", Fetched: true})))
	denied(one.Set(ctx, connect.NewRequest(&rppv1.SetTenantRequest{Tenant: "one", Weight: new(uint32(9))})))
	denied(one.Suspend(ctx, connect.NewRequest(&rppv1.SuspendTenantRequest{Tenant: "one", Resume: true})))

	invalid(operator.Set(ctx, connect.NewRequest(&rppv1.SetTenantRequest{Tenant: "one"})))
	invalid(operator.Set(ctx, connect.NewRequest(&rppv1.SetTenantRequest{Weight: new(uint32(9))})))
	invalid(operator.Suspend(ctx, connect.NewRequest(&rppv1.SuspendTenantRequest{Tenant: "one"})))
	invalid(operator.Suspend(ctx, connect.NewRequest(&rppv1.SuspendTenantRequest{Tenant: "*", Reason: "all"})))
	invalid(operator.CancelJobs(ctx, connect.NewRequest(&rppv1.CancelTenantJobsRequest{})))
	invalid(one.DeleteJobs(ctx, connect.NewRequest(&rppv1.DeleteJobsRequest{})))
	invalid(one.DeleteJobs(ctx, connect.NewRequest(&rppv1.DeleteJobsRequest{Jobs: [][]byte{{1}}})))
	invalid(one.Usage(ctx, connect.NewRequest(&rppv1.UsageRequest{Period: "week"})))
	invalid(one.Usage(ctx, connect.NewRequest(&rppv1.UsageRequest{SinceMs: 2, UntilMs: 1})))
}
