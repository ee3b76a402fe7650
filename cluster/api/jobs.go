package api

import (
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
)

// jobService serves JobService. Each handler validates the request, checks that the caller may access its tenant and
// the jobs that it names (see tenant_access.go), and then calls the Jobs backend.
type jobService struct{ s *Server }

func (j jobService) Submit(ctx context.Context, req *rppv1.SubmitRequest) (*rppv1.SubmitResponse, error) {
	return handleUnary(ctx, j.s, req, func(r *rppv1.SubmitRequest) error {
		if err := firstError(j.s.checkSubmit(r), resolveTenant(ctx, &r.Tenant, true)); err != nil || len(r.Follows) == 0 {
			return err
		}
		// Follows names the previous job of a bundle, so the caller must have access to that job too.
		return j.checkJobReference(ctx, "follows", r.Follows)
	}, j.s.Jobs.Submit)
}

func (j jobService) Get(ctx context.Context, req *rppv1.GetRequest) (*rppv1.GetResponse, error) {
	return handleUnary(ctx, j.s, req, func(r *rppv1.GetRequest) error {
		if err := checkGet(r); err != nil {
			return err
		}
		return j.checkJobLookup(ctx, r.Id, &r.Tenant)
	}, j.s.Jobs.Get)
}

func (j jobService) Cancel(ctx context.Context, req *rppv1.CancelRequest) (*rppv1.CancelResponse, error) {
	return handleUnary(ctx, j.s, req, func(r *rppv1.CancelRequest) error {
		if err := checkCancel(r); err != nil {
			return err
		}
		return j.checkJobLookup(ctx, r.Id, &r.Tenant)
	}, j.s.Jobs.Cancel)
}

// checkJobLookup authorises a request that names a job by its ID or, if id is empty, by an idempotency key. A key is
// unique only within a tenant, so a lookup by key requires a tenant.
func (j jobService) checkJobLookup(ctx context.Context, id []byte, tenant *string) error {
	byKey := len(id) == 0
	if err := resolveTenant(ctx, tenant, byKey); err != nil || byKey {
		return err
	}
	return j.s.checkJobVisible(ctx, id)
}

func (j jobService) Watch(ctx context.Context, req *rppv1.WatchRequest, out rppv1connect.JobServiceWatchServerStream) error {
	if err := checkWatch(req); err != nil {
		return j.s.toWire(ctx, err)
	}
	if err := j.s.checkJobVisible(ctx, req.Id); err != nil {
		return j.s.toWire(ctx, err)
	}
	send := func(res *rppv1.WatchResponse) error { return out.Send(redactResponse(ctx, j.s, res)) }
	return j.s.streamError(ctx, j.s.Jobs.Watch(ctx, CallerOf(ctx), req, send))
}

// Attend reports that a client which will send its job's traces straight to a worker is still present.
func (j jobService) Attend(ctx context.Context, req *rppv1.AttendRequest) (*rppv1.AttendResponse, error) {
	return handleUnary(ctx, j.s, req, func(r *rppv1.AttendRequest) error { return j.checkJobReference(ctx, "id", r.Id) }, j.s.Jobs.Attend)
}

func (j jobService) List(ctx context.Context, req *rppv1.ListRequest) (*rppv1.ListResponse, error) {
	return handleUnary(ctx, j.s, req, func(r *rppv1.ListRequest) error {
		if r.Limit == 0 {
			r.Limit = listCountDefault
		}
		return firstError(j.s.checkList(r), resolveTenant(ctx, &r.Tenant, false))
	}, j.s.Jobs.List)
}

func (j jobService) GetActivity(ctx context.Context, req *rppv1.GetActivityRequest) (*rppv1.GetActivityResponse, error) {
	return handleUnary(ctx, j.s, req, func(r *rppv1.GetActivityRequest) error {
		return firstError(checkGetActivity(r), resolveTenant(ctx, &r.Tenant, false))
	}, j.s.Jobs.GetActivity)
}

func (j jobService) FetchProof(ctx context.Context, req *rppv1.FetchProofRequest) (*rppv1.FetchProofResponse, error) {
	return handleUnary(ctx, j.s, req, func(r *rppv1.FetchProofRequest) error {
		if err := checkFetchProof(r); err != nil || len(r.ConfirmedIds) > 0 { // A confirmation reveals nothing about a job.
			return err
		}
		return j.s.checkJobVisible(ctx, r.Id)
	}, j.s.Jobs.FetchProof)
}

func (j jobService) Verify(ctx context.Context, req *rppv1.VerifyRequest) (*rppv1.VerifyResponse, error) {
	return handleUnary(ctx, j.s, req, checkVerify, j.s.Jobs.Verify)
}

func (j jobService) GetBundle(ctx context.Context, req *rppv1.GetBundleRequest) (*rppv1.GetBundleResponse, error) {
	return handleUnary(ctx, j.s, req, func(r *rppv1.GetBundleRequest) error {
		return checkEach("ids", r.Ids, BundleCountMax, func(field string, id []byte) error { return j.checkJobReference(ctx, field, id) })
	}, j.s.Jobs.GetBundle)
}

// checkJobReference checks that id is a valid ID of a job that the caller may access.
func (j jobService) checkJobReference(ctx context.Context, field string, id []byte) error {
	if err := checkDigest(field, id); err != nil {
		return err
	}
	return j.s.checkJobVisible(ctx, id)
}
