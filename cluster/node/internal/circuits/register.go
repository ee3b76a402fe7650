package circuits

import (
	"cmp"
	"context"
	"strconv"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/node/internal/verify"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cluster/state/keys"
	"rpp-node/prover/usercircuit"
)

// Register checks a definition, stores it on a quorum of voters, and then commits the registration. It stores the
// definition even if it is already registered, because that restores a circuit whose files were lost.
// Values in pieces must be stored first, so Register may only answer which pieces it needs.
func (svc *Service) Register(ctx context.Context, caller api.Caller, req *rppv1.RegisterCircuitRequest) (*rppv1.RegisterCircuitResponse, error) {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	var refusal *fault.Error
	if svc.Machine.View(func(s *fsm.State) { refusal = s.CheckCircuitsEnabled() }); refusal != nil {
		return nil, refusal
	}
	blobs, err := svc.check(ctx, req)
	if err != nil {
		return nil, err
	}
	put := &fsm.PutCircuit{Tenant: req.Tenant, Name: req.Name, CircuitBlobs: blobs}
	svc.Machine.View(func(s *fsm.State) {
		refusal = cmp.Or(jobspec.CheckNeeds(blobs.Needs, s.LogVersion()), s.AdmitCircuit(put))
	})
	if refusal != nil {
		return nil, refusal
	}
	var former fsm.Circuit
	svc.Machine.View(func(s *fsm.State) { former, _ = s.Circuit(req.Tenant, blobs.Fingerprint) })
	if blobs.Pieces != "" && former.CircuitBlobs == blobs && svc.hasAll(blobs) {
		return svc.respond(ctx, caller, &fsm.Result{Circuit: &former, Existing: true}, req.Name)
	}
	// For values in pieces, this refuses early what cannot fit. Each piece then counts from its arrival.
	unreserve, err := svc.Replica.Reserve(req.Tenant, 0, blobs.Files()...)
	if err != nil {
		return nil, err
	}
	defer unreserve()
	if blobs.Pieces != "" {
		missing, err := svc.missingPieces(req.Tenant, blobs)
		if err != nil || len(missing) > 0 {
			return &rppv1.RegisterCircuitResponse{MissingPieces: missing}, err
		}
	}
	if former.CircuitBlobs != blobs { // the same blobs take no more space
		if err := svc.budget.charge(req.Tenant, uint64(len(req.Body)+len(req.Values)), svc.Now()); err != nil {
			return nil, err
		}
	}
	if err := svc.Replica.StoreCircuitFor(ctx, req.Tenant, blobs, req.Body, req.Values); err != nil {
		return nil, err
	}
	note := fsm.NewAuditNote("circuit.register", blobs.Fingerprint.String(), "tenant", req.Tenant, "bytes", strconv.FormatUint(blobs.Bytes(), 10))
	result, err := complete(func() (*fsm.Result, error) { return svc.Commit.Step(ctx, caller, put, note) })
	if err != nil {
		return nil, err
	}
	return svc.respond(ctx, caller, result, req.Name)
}

// respond gives a registered circuit its name, and describes it.
func (svc *Service) respond(ctx context.Context, caller api.Caller, put *fsm.Result, name string) (*rppv1.RegisterCircuitResponse, error) {
	result, err := svc.rename(ctx, caller, put, name)
	if err != nil {
		return nil, err
	}
	resp := &rppv1.RegisterCircuitResponse{Existing: result.Existing}
	svc.Machine.View(func(s *fsm.State) { resp.Circuit = circuitMessage(s, *result.Circuit) })
	return resp, nil
}

// rename gives a registered circuit the name of a later registration.
func (svc *Service) rename(ctx context.Context, caller api.Caller, put *fsm.Result, name string) (*fsm.Result, error) {
	old := put.Circuit
	if name == "" || name == old.Name {
		return put, nil
	}
	note := fsm.NewAuditNote("circuit.rename", old.Fingerprint.String(), "tenant", old.Tenant)
	return svc.Commit.Finish(ctx, caller, &fsm.RenameCircuit{Tenant: old.Tenant, Name: name, Fingerprint: old.Fingerprint}, note, nil)
}

// check decodes the definition when it is the tenant's turn. If the request has a whole file, check replaces that file by
// its body and its values.
func (svc *Service) check(ctx context.Context, req *rppv1.RegisterCircuitRequest) (fsm.CircuitBlobs, error) {
	done, err := svc.Slots.Acquire(ctx, verify.QueueKey(req.Tenant, ""))
	if err != nil {
		return fsm.CircuitBlobs{}, err
	}
	defer done()
	if len(req.PieceDigests) > 0 {
		return openInPieces(req)
	}
	if len(req.Values) == 0 {
		if req.Body, req.Values, err = usercircuit.Split(req.Body); err != nil {
			return fsm.CircuitBlobs{}, jobspec.CircuitError(err)
		}
	}
	blobs, _, err := keys.OpenCircuit(req.Body, req.Values)
	return blobs, err
}
