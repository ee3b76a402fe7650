package api

import (
	"cmp"
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/aggregate"
)

// Aggregates is the backend of AggregateService. An aggregation combines the proofs of several jobs into one proof, an
// aggregate. A history is a named aggregate that later aggregations extend, and its head is its latest version.
// A seal is an optional last proof, which makes the aggregate smaller.
//
// If a request names no tenant, the Server fills in the caller's tenant. The field stays empty only in Get, Cancel,
// List and ListHistories, for a caller who may act for all tenants. The backend must treat the jobs and the
// aggregations of other tenants as if they did not exist.
type Aggregates interface {
	Submit(context.Context, Caller, *rppv1.SubmitAggregationRequest) (*rppv1.SubmitAggregationResponse, error)
	Get(context.Context, Caller, *rppv1.GetAggregationRequest) (*rppv1.GetAggregationResponse, error)
	List(context.Context, Caller, *rppv1.ListAggregationsRequest) (*rppv1.ListAggregationsResponse, error)
	Cancel(context.Context, Caller, *rppv1.CancelAggregationRequest) (*rppv1.CancelAggregationResponse, error)
	Import(context.Context, Caller, *rppv1.ImportAggregateRequest) (*rppv1.ImportAggregateResponse, error)
	ListHistories(context.Context, Caller, *rppv1.ListHistoriesRequest) (*rppv1.ListHistoriesResponse, error)
	GetHistory(context.Context, Caller, *rppv1.GetHistoryRequest) (*rppv1.GetHistoryResponse, error)
	RemoveHistory(context.Context, Caller, *rppv1.RemoveHistoryRequest) (*rppv1.RemoveHistoryResponse, error)
	RewindHistory(context.Context, Caller, *rppv1.RewindHistoryRequest) (*rppv1.RewindHistoryResponse, error)
}

// aggregateService serves AggregateService. Each method validates its request, resolves the tenant, and calls the
// backend. The last argument of resolveTenant says whether the request must end up with a tenant.
type aggregateService struct{ s *Server }

func (a aggregateService) Submit(ctx context.Context, req *rppv1.SubmitAggregationRequest) (*rppv1.SubmitAggregationResponse, error) {
	return handleUnary(ctx, a.s, req, func(r *rppv1.SubmitAggregationRequest) error {
		return firstError(checkSubmitAggregation(r), resolveTenant(ctx, &r.Tenant, true))
	}, a.s.Aggregates.Submit)
}

func (a aggregateService) Get(ctx context.Context, req *rppv1.GetAggregationRequest) (*rppv1.GetAggregationResponse, error) {
	return handleUnary(ctx, a.s, req, func(r *rppv1.GetAggregationRequest) error {
		return firstError(checkAggregation(r.Tenant, r.Id), resolveTenant(ctx, &r.Tenant, false))
	}, a.s.Aggregates.Get)
}

func (a aggregateService) List(ctx context.Context, req *rppv1.ListAggregationsRequest) (*rppv1.ListAggregationsResponse, error) {
	return handleUnary(ctx, a.s, req, func(r *rppv1.ListAggregationsRequest) error {
		r.Limit = cmp.Or(r.Limit, listCountDefault)
		return firstError(checkListing(r.Tenant, r.State, r.Limit), checkOptionalDigest("job", r.Job),
			checkText("id_prefix", r.IdPrefix, 2*digestBytes), resolveTenant(ctx, &r.Tenant, false))
	}, a.s.Aggregates.List)
}

func (a aggregateService) Cancel(ctx context.Context, req *rppv1.CancelAggregationRequest) (*rppv1.CancelAggregationResponse, error) {
	return handleUnary(ctx, a.s, req, func(r *rppv1.CancelAggregationRequest) error {
		return firstError(checkAggregation(r.Tenant, r.Id), resolveTenant(ctx, &r.Tenant, false))
	}, a.s.Aggregates.Cancel)
}

func (a aggregateService) Import(ctx context.Context, req *rppv1.ImportAggregateRequest) (*rppv1.ImportAggregateResponse, error) {
	return handleUnary(ctx, a.s, req, func(r *rppv1.ImportAggregateRequest) error {
		return firstError(checkImport(r), resolveTenant(ctx, &r.Tenant, true))
	}, a.s.Aggregates.Import)
}

func (a aggregateService) ListHistories(ctx context.Context, req *rppv1.ListHistoriesRequest) (*rppv1.ListHistoriesResponse, error) {
	return handleUnary(ctx, a.s, req, func(r *rppv1.ListHistoriesRequest) error {
		return firstError(checkTenant("tenant", r.Tenant), resolveTenant(ctx, &r.Tenant, false))
	}, a.s.Aggregates.ListHistories)
}

func (a aggregateService) GetHistory(ctx context.Context, req *rppv1.GetHistoryRequest) (*rppv1.GetHistoryResponse, error) {
	return handleUnary(ctx, a.s, req, func(r *rppv1.GetHistoryRequest) error {
		return firstError(checkHistory(r.Tenant, r.Name), resolveTenant(ctx, &r.Tenant, true))
	}, a.s.Aggregates.GetHistory)
}

func (a aggregateService) RemoveHistory(ctx context.Context, req *rppv1.RemoveHistoryRequest) (*rppv1.RemoveHistoryResponse, error) {
	return handleUnary(ctx, a.s, req, func(r *rppv1.RemoveHistoryRequest) error {
		return firstError(checkHistory(r.Tenant, r.Name), resolveTenant(ctx, &r.Tenant, true))
	}, a.s.Aggregates.RemoveHistory)
}

func (a aggregateService) RewindHistory(ctx context.Context, req *rppv1.RewindHistoryRequest) (*rppv1.RewindHistoryResponse, error) {
	return handleUnary(ctx, a.s, req, func(r *rppv1.RewindHistoryRequest) error {
		return firstError(checkHistory(r.Tenant, r.Name), checkDigest("to", r.To), resolveTenant(ctx, &r.Tenant, true))
	}, a.s.Aggregates.RewindHistory)
}

func checkSubmitAggregation(r *rppv1.SubmitAggregationRequest) error {
	// The first input may state the head that the history is expected to have. It does not count as an input.
	heads := 0
	if len(r.Inputs) > 0 && r.Inputs[0].GetHead() != nil {
		heads = 1
	}
	switch {
	case len(r.Inputs) == heads:
		return badField("inputs", "is empty")
	case r.History != "" && r.Seal != "":
		return badField("seal", "the head of a history cannot be sealed; seal it with a further aggregation, whose only input is the head")
	}
	return firstError(
		checkEach("inputs", r.Inputs, heads+AggregationInputsMax, func(field string, in *rppv1.AggregationInput) error {
			if in.GetHead() != nil {
				return checkExpectedHead(field+".head", r, in)
			}
			return checkDigest(field+".job", in.GetJob())
		}),
		checkOneOf("seal", r.Seal, hashes...),
		optional(checkName)("history", r.History),
		checkTenant("tenant", r.Tenant),
	)
}

// checkExpectedHead checks an input that states the expected head of the request's history.
func checkExpectedHead(field string, r *rppv1.SubmitAggregationRequest, in *rppv1.AggregationInput) error {
	switch {
	case r.History == "" || in != r.Inputs[0]:
		return badField(field, "is allowed only in the first input of a request that names a history")
	case len(in.Job) > 0 || in.Loose:
		return badField(field, "cannot be combined with job or loose")
	case len(in.Head.Job) > 0 && !in.Head.Exists:
		return badField(field, "names a job, so exists must be true")
	}
	return checkOptionalDigest(field+".job", in.Head.Job)
}

func checkAggregation(tenant string, id []byte) error {
	return firstError(checkDigest("id", id), checkTenant("tenant", tenant))
}

func checkImport(r *rppv1.ImportAggregateRequest) error {
	return firstError(checkBytes("aggregate_file", r.AggregateFile, aggregate.MaxBytes), checkTenant("tenant", r.Tenant))
}

func checkHistory(tenant, name string) error {
	return firstError(checkName("name", name), checkTenant("tenant", tenant))
}
