package api

import (
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
)

// Circuits is the backend of CircuitService, which registers tenants' own circuits so that jobs can prove them. If a
// request names no tenant, the Server fills in the caller's tenant. The field stays empty only in List, for a caller
// who may access all tenants.
type Circuits interface {
	Register(context.Context, Caller, *rppv1.RegisterCircuitRequest) (*rppv1.RegisterCircuitResponse, error)
	Get(context.Context, Caller, *rppv1.GetCircuitRequest) (*rppv1.GetCircuitResponse, error)
	List(context.Context, Caller, *rppv1.ListCircuitsRequest) (*rppv1.ListCircuitsResponse, error)
	Remove(context.Context, Caller, *rppv1.RemoveCircuitRequest) (*rppv1.RemoveCircuitResponse, error)
	Configure(context.Context, Caller, *rppv1.ConfigureCircuitsRequest) (*rppv1.ConfigureCircuitsResponse, error)
	StorePiece(context.Context, Caller, *rppv1.StorePieceRequest) (*rppv1.StorePieceResponse, error)
}

// circuitService serves CircuitService.
type circuitService struct{ s *Server }

func (c circuitService) Register(ctx context.Context, req *rppv1.RegisterCircuitRequest) (*rppv1.RegisterCircuitResponse, error) {
	return handleUnary(ctx, c.s, req, func(r *rppv1.RegisterCircuitRequest) error {
		return firstError(checkRegisterCircuit(r), resolveTenant(ctx, &r.Tenant, true))
	}, c.s.Circuits.Register)
}

func (c circuitService) StorePiece(ctx context.Context, req *rppv1.StorePieceRequest) (*rppv1.StorePieceResponse, error) {
	return handleUnary(ctx, c.s, req, func(r *rppv1.StorePieceRequest) error {
		return firstError(checkStorePiece(r), resolveTenant(ctx, &r.Tenant, true))
	}, c.s.Circuits.StorePiece)
}

func (c circuitService) Get(ctx context.Context, req *rppv1.GetCircuitRequest) (*rppv1.GetCircuitResponse, error) {
	return handleUnary(ctx, c.s, req, func(r *rppv1.GetCircuitRequest) error {
		return firstError(checkRegistration(r.Tenant, r.Fingerprint), resolveTenant(ctx, &r.Tenant, true))
	}, c.s.Circuits.Get)
}

func (c circuitService) List(ctx context.Context, req *rppv1.ListCircuitsRequest) (*rppv1.ListCircuitsResponse, error) {
	return handleUnary(ctx, c.s, req, func(r *rppv1.ListCircuitsRequest) error {
		return firstError(checkTenant("tenant", r.Tenant), resolveTenant(ctx, &r.Tenant, false))
	}, c.s.Circuits.List)
}

func (c circuitService) Remove(ctx context.Context, req *rppv1.RemoveCircuitRequest) (*rppv1.RemoveCircuitResponse, error) {
	return handleUnary(ctx, c.s, req, func(r *rppv1.RemoveCircuitRequest) error {
		return firstError(checkRegistration(r.Tenant, r.Fingerprint), resolveTenant(ctx, &r.Tenant, true))
	}, c.s.Circuits.Remove)
}

func (c circuitService) Configure(ctx context.Context, req *rppv1.ConfigureCircuitsRequest) (*rppv1.ConfigureCircuitsResponse, error) {
	return handleUnary(ctx, c.s, req, checkConfigureCircuits, c.s.Circuits.Configure)
}

// checkRegisterCircuit checks a circuit's definition. Its preprocessed values are either in the request, or have been
// sent before with StorePiece and are named by their digests.
func checkRegisterCircuit(r *rppv1.RegisterCircuitRequest) error {
	if n := len(r.Body) + len(r.Values); n > DefinitionBytesMax {
		return fault.New(fault.CodeTooBig, "body, values: have %d bytes together, but the limit is %d; send larger values in pieces", n, DefinitionBytesMax)
	}
	if len(r.Values) > 0 && len(r.PieceDigests) > 0 {
		return badField("piece_digests", "cannot be used together with values")
	}
	return firstError(checkBytes("body", r.Body, DefinitionBytesMax), checkText("name", r.Name, nameBytesMax), checkTenant("tenant", r.Tenant))
}

func checkStorePiece(r *rppv1.StorePieceRequest) error {
	return firstError(checkDigest("pieces_digest", r.PiecesDigest), checkBytes("data", r.Data, valuesPieceBytesMax), checkTenant("tenant", r.Tenant))
}

func checkRegistration(tenant string, fingerprint []byte) error {
	return firstError(checkDigest("fingerprint", fingerprint), checkTenant("tenant", tenant))
}

func checkConfigureCircuits(r *rppv1.ConfigureCircuitsRequest) error {
	if r.Settings == nil {
		return badField("settings", "is missing")
	}
	return nil
}
