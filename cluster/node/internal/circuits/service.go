package circuits

import (
	"context"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/verify"
	"rpp-node/cluster/state/fsm"
)

// Service implements CircuitService. Slots limits how many definitions are decoded concurrently.
type Service struct {
	Machine *fsm.Machine // nil on a worker
	Slots   *verify.FairQueue
	Access  self.Approver
	Bodies  Bodies
	Commit  self.Committer
	Replica Replica
	Now     func() time.Time

	budget  budget
	uploads uploads
}

// Get returns one of a tenant's circuits.
func (svc *Service) Get(ctx context.Context, _ api.Caller, req *rppv1.GetCircuitRequest) (*rppv1.GetCircuitResponse, error) {
	fingerprint := fsm.Digest(req.Fingerprint)
	circuit, err := svc.find(ctx, req.Tenant, fingerprint)
	if err != nil {
		return nil, err
	}
	resp := &rppv1.GetCircuitResponse{Circuit: circuit}
	if req.WithBody {
		if err := api.AdmitLargeAnswer(ctx); err != nil {
			return nil, err
		}
		if err := api.ReserveAnswer(ctx, int64(circuit.BodyBytes)); err != nil {
			return nil, err
		}
		if resp.Body, err = svc.Bodies.Body(ctx, fingerprint); err != nil {
			return nil, err
		}
	}
	return resp, nil
}

// List returns the circuits of a tenant, or of all tenants, and the settings. It also answers while registered
// circuits are disabled.
func (svc *Service) List(ctx context.Context, _ api.Caller, req *rppv1.ListCircuitsRequest) (*rppv1.ListCircuitsResponse, error) {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	resp := &rppv1.ListCircuitsResponse{}
	svc.Machine.View(func(s *fsm.State) {
		resp.Settings = settingsMessage(s.CircuitPolicy())
		for _, c := range s.Circuits(req.Tenant) {
			resp.Circuits = append(resp.Circuits, circuitMessage(s, c))
		}
	})
	return resp, nil
}

// Remove deletes a tenant's registration of a circuit, and the circuit's finished jobs with their fetched proofs.
func (svc *Service) Remove(ctx context.Context, caller api.Caller, req *rppv1.RemoveCircuitRequest) (*rppv1.RemoveCircuitResponse, error) {
	fingerprint := fsm.Digest(req.Fingerprint)
	circuit, err := svc.find(ctx, req.Tenant, fingerprint)
	if err != nil {
		return nil, err
	}
	resp := &rppv1.RemoveCircuitResponse{Circuit: circuit}
	drop := &fsm.DropCircuit{Tenant: req.Tenant, Fingerprint: fingerprint}
	var refusal *fault.Error
	if svc.Machine.View(func(s *fsm.State) { refusal = s.AdmitDrop(drop) }); refusal != nil {
		return nil, refusal
	}
	note := fsm.NewAuditNote("circuit.remove", fingerprint.String(), "tenant", req.Tenant)
	_, err = complete(func() (*fsm.Result, error) { return svc.Commit.Finish(ctx, caller, drop, note, resp) })
	return resp, err
}

// complete proposes a command until its result is not partial.
func complete(propose func() (*fsm.Result, error)) (*fsm.Result, error) {
	for {
		if result, err := propose(); err != nil || !result.Partial {
			return result, err
		}
	}
}

func (svc *Service) find(ctx context.Context, tenant string, fingerprint fsm.Digest) (found *rppv1.Circuit, err error) {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	svc.Machine.View(func(s *fsm.State) {
		if c, ok := s.Circuit(tenant, fingerprint); ok {
			found = circuitMessage(s, c)
		} else {
			err = fsm.NoCircuitError(tenant, fingerprint)
		}
	})
	return found, err
}

func circuitMessage(s *fsm.State, c fsm.Circuit) *rppv1.Circuit {
	live, finished := s.CircuitJobs(c.Tenant, c.Fingerprint)
	m := &rppv1.Circuit{
		Tenant: c.Tenant, Fingerprint: c.Fingerprint[:], Name: c.Name, BodyBytes: c.BodyBytes, ValuesBytes: c.ValuesBytes,
		RegisteredMs: c.RegisteredMS, LastUsedMs: c.LastUsedMS, LiveJobs: uint32(live), FinishedJobs: uint32(finished),
	}
	if c.ValuesBytes != 0 {
		m.ValuesDigest = c.ValuesDigest[:]
	}
	return m
}
