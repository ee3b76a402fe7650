package api

import (
	"context"
	"encoding/hex"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
)

// Incidents is the backend of IncidentService, with which an operator responds to a suspected fault. Contain opens an
// incident and freezes a family of circuits, so that its jobs are refused. Recheck verifies the proofs of the
// incident's period again, and Lift ends the incident. Quarantine excludes a witness, a job's spec (the description of
// what it proves), a device or a node from use.
type Incidents interface {
	Contain(context.Context, Caller, *rppv1.ContainRequest) (*rppv1.ContainResponse, error)
	Recheck(ctx context.Context, caller Caller, req *rppv1.RecheckRequest, send func(*rppv1.RecheckResponse) error) error
	ListIncidents(context.Context, Caller, *rppv1.ListIncidentsRequest) (*rppv1.ListIncidentsResponse, error)
	Lift(context.Context, Caller, *rppv1.LiftRequest) (*rppv1.LiftResponse, error)
	Quarantine(context.Context, Caller, *rppv1.QuarantineRequest) (*rppv1.QuarantineResponse, error)
}

// incidentService serves IncidentService.
type incidentService struct{ s *Server }

func (i incidentService) Contain(ctx context.Context, req *rppv1.ContainRequest) (*rppv1.ContainResponse, error) {
	return handleUnary(ctx, i.s, req, i.s.checkContain, i.s.Incidents.Contain)
}

func (i incidentService) Recheck(ctx context.Context, req *rppv1.RecheckRequest, out rppv1connect.IncidentServiceRecheckServerStream) error {
	if err := checkName("id", req.Id); err != nil {
		return i.s.toWire(ctx, err)
	}
	return i.s.streamError(ctx, i.s.Incidents.Recheck(ctx, callerForMessage(ctx, req), req, out.Send))
}

func (i incidentService) ListIncidents(ctx context.Context, req *rppv1.ListIncidentsRequest) (*rppv1.ListIncidentsResponse, error) {
	return handleUnary(ctx, i.s, req, noCheck[rppv1.ListIncidentsRequest], i.s.Incidents.ListIncidents)
}

func (i incidentService) Lift(ctx context.Context, req *rppv1.LiftRequest) (*rppv1.LiftResponse, error) {
	return handleUnary(ctx, i.s, req, func(r *rppv1.LiftRequest) error { return checkName("id", r.Id) }, i.s.Incidents.Lift)
}

func (i incidentService) Quarantine(ctx context.Context, req *rppv1.QuarantineRequest) (*rppv1.QuarantineResponse, error) {
	return handleUnary(ctx, i.s, req, checkQuarantine, i.s.Incidents.Quarantine)
}

func (s *Server) checkContain(r *rppv1.ContainRequest) error {
	if r.SinceMs < 0 {
		return badField("since_ms", "%d", r.SinceMs)
	}
	return firstError(s.checkFamilyOfJobs("family", r.Family), optional(checkName)("id", r.Id), checkReason("reason", r.Reason))
}

// checkQuarantine requires a name as the subject for a device or a node, and a hexadecimal digest for the other kinds.
// A spec is quarantined for one tenant, so that kind also needs the tenant's name.
func checkQuarantine(r *rppv1.QuarantineRequest) error {
	if err := firstError(checkOneOf("kind", r.Kind, "witness", "spec", "device", "node"), checkReason("reason", r.Reason), checkTenant("tenant", r.Tenant)); err != nil {
		return err
	}
	if (r.Kind == "spec") != (r.Tenant != "") {
		return badField("tenant", "required for a spec, and not allowed for other kinds")
	}
	if r.Kind == "device" || r.Kind == "node" {
		return checkNameUpTo("subject", r.Subject, subjectBytesMax)
	}
	d, err := hex.DecodeString(r.Subject)
	if err != nil || len(d) != digestBytes {
		return badField("subject", "%.70q must have %d hexadecimal digits", r.Subject, 2*digestBytes)
	}
	return nil
}
