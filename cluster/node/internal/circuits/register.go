package circuits

import (
	"context"
	"strconv"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/keys"
	"rpp-node/cluster/node/internal/verify"
)

// Register checks a definition, stores it on a quorum of voters, and then commits the registration. It stores the
// definition even if it is already registered, because that restores a circuit whose files were lost.
func (svc *Service) Register(ctx context.Context, caller api.Caller, req *rppv1.RegisterCircuitRequest) (*rppv1.RegisterCircuitResponse, error) {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	var refusal *fault.Error
	if svc.Machine.View(func(s *fsm.State) { refusal = s.CircuitsEnabled() }); refusal != nil {
		return nil, refusal
	}
	blobs, err := svc.check(ctx, req)
	if err != nil {
		return nil, err
	}
	put := &fsm.PutCircuit{Tenant: req.Tenant, Name: req.Name, CircuitBlobs: blobs}
	if svc.Machine.View(func(s *fsm.State) { refusal = s.AdmitCircuit(put) }); refusal != nil {
		return nil, refusal
	}
	var former fsm.Circuit
	svc.Machine.View(func(s *fsm.State) { former, _ = s.Circuit(req.Tenant, blobs.Fingerprint) })
	if former.CircuitBlobs != blobs { // the same blobs take no more space
		if err := svc.budget.charge(req.Tenant, blobs.Bytes(), svc.Now()); err != nil {
			return nil, err
		}
	}
	if err := svc.Replica.StoreCircuit(ctx, blobs, req.Body, req.Values); err != nil {
		return nil, err
	}
	result, err := svc.complete(ctx, caller, put)
	if err != nil {
		return nil, err
	}
	if !result.Existing {
		svc.Recorder.Record(caller, "circuit.register", blobs.Fingerprint.String(), "tenant", req.Tenant, "bytes", strconv.FormatUint(blobs.Bytes(), 10))
	}
	resp := &rppv1.RegisterCircuitResponse{Existing: result.Existing}
	svc.Machine.View(func(s *fsm.State) { resp.Circuit = circuitMessage(s, *result.Circuit) })
	return resp, nil
}

// check decodes the definition when it is the tenant's turn.
func (svc *Service) check(ctx context.Context, req *rppv1.RegisterCircuitRequest) (fsm.CircuitBlobs, error) {
	done, err := svc.Slots.Acquire(ctx, verify.QueueKey(req.Tenant, ""))
	if err != nil {
		return fsm.CircuitBlobs{}, err
	}
	defer done()
	blobs, _, err := keys.OpenCircuit(req.Body, req.Values)
	return blobs, err
}
