package api

import (
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// keyService serves KeyService. Each handler passes a validation function and a method of the Keys backend to
// handleUnary.
type keyService struct{ s *Server }

func (k keyService) Preload(ctx context.Context, req *rppv1.PreloadRequest) (*rppv1.PreloadResponse, error) {
	return handleUnary(ctx, k.s, req, k.s.checkPreload, k.s.Keys.Preload)
}

func (k keyService) Coverage(ctx context.Context, req *rppv1.CoverageRequest) (*rppv1.CoverageResponse, error) {
	return handleUnary(ctx, k.s, req, noCheck[rppv1.CoverageRequest], k.s.Keys.Coverage)
}

func (k keyService) Rotate(ctx context.Context, req *rppv1.RotateRequest) (*rppv1.RotateResponse, error) {
	return handleUnary(ctx, k.s, req, k.s.checkRotate, k.s.Keys.Rotate)
}

func (k keyService) RegisterValidator(ctx context.Context, req *rppv1.RegisterValidatorRequest) (*rppv1.RegisterValidatorResponse, error) {
	return handleUnary(ctx, k.s, req, checkRegisterValidator, k.s.Keys.RegisterValidator)
}

func (k keyService) SpendLeaf(ctx context.Context, req *rppv1.SpendLeafRequest) (*rppv1.SpendLeafResponse, error) {
	return handleUnary(ctx, k.s, req, checkSpendLeaf, k.s.Keys.SpendLeaf)
}

func (k keyService) ListValidators(ctx context.Context, req *rppv1.ListValidatorsRequest) (*rppv1.ListValidatorsResponse, error) {
	return handleUnary(ctx, k.s, req, noCheck[rppv1.ListValidatorsRequest], k.s.Keys.ListValidators)
}
