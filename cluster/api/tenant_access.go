package api

import (
	"context"

	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/redact"
)

// resolveTenant fills in the caller's tenant where a request names none, and refuses one that
// the caller has no right to. Whoever has none of its own must name one, if needed.
func resolveTenant(ctx context.Context, tenant *string, required bool) error {
	c := callOf(ctx)
	if *tenant == "" {
		*tenant = c.caller.Tenant
	}
	if *tenant == "" && required {
		return badField("tenant", "required, because the caller does not belong to a tenant")
	}
	return identity.Allow(c.caller.Identity, c.route.action, *tenant)
}

// checkJobVisible refuses a job that the caller has nothing to do with in the very words that an
// unknown one is refused with.
func (s *Server) checkJobVisible(ctx context.Context, job []byte) error {
	c := callOf(ctx)
	tenants, known, err := s.Jobs.Tenants(ctx, [digestBytes]byte(job))
	if err != nil {
		return err
	}
	if known && s.canAccessAny(c.caller, c.route.action, tenants) {
		return nil
	}
	return fault.New(fault.CodeNoJob, "job %x does not exist", job)
}

func (s *Server) canAccessAny(c Caller, action identity.Action, tenants []string) bool {
	if c.canAccessAllTenants(action) {
		return true
	}
	for _, t := range tenants {
		if identity.Allow(c.Identity, action, t) == nil {
			return true
		}
	}
	return false
}

// filterStatus leaves of an answer what the caller may see: its own jobs.
func (s *Server) filterStatus(ctx context.Context, status *rppv1.StatusResponse) error {
	if c := callOf(ctx); c.caller.canAccessAllTenants(c.route.action) {
		return nil
	}
	var kept []*rppv1.Decision
	for _, d := range status.Decisions {
		visible, err := s.isJobVisible(ctx, d.Job)
		if err != nil {
			return err
		}
		if visible {
			kept = append(kept, d)
		}
	}
	status.Decisions = kept
	return s.filterMembers(ctx, status.Members)
}

func (s *Server) filterMembers(ctx context.Context, members []*rppv1.Member) error {
	if c := callOf(ctx); c.caller.canAccessAllTenants(c.route.action) {
		return nil
	}
	for _, m := range members {
		for _, d := range m.Devices {
			visible, err := s.isJobVisible(ctx, d.Running)
			if err != nil {
				return err
			}
			if !visible {
				d.Running = nil
			}
		}
	}
	return nil
}

func (s *Server) isJobVisible(ctx context.Context, job []byte) (bool, error) {
	if len(job) != digestBytes {
		return false, nil
	}
	c := callOf(ctx)
	tenants, known, err := s.Jobs.Tenants(ctx, [digestBytes]byte(job))
	return known && s.canAccessAny(c.caller, c.route.action, tenants), err
}

// ownerChecker is the optional part of Jobs. Without it, a tenant's texts name only what their own answer is about.
type ownerChecker interface {
	Owns(tenant string, id [digestBytes]byte) bool
}

func (s *Server) redactionReader(c Caller) redact.Reader {
	r := redact.Reader{All: c.canAccessAllTenants(identity.JobGet)}
	if backend, ok := s.Jobs.(ownerChecker); ok {
		r.Owns = func(id [digestBytes]byte) bool { return backend.Owns(c.Tenant, id) }
	}
	return r
}

// redactResponse returns an answer with the texts that its caller may read. A node gets the answer as it is, because it
// may pass the answer on to any user, and filters it then.
func redactResponse[Res any](ctx context.Context, s *Server, res *Res) *Res {
	c := CallerOf(ctx)
	if c.Role.Node() || res == nil {
		return res
	}
	return any(redact.Message(s.redactionReader(c), any(res).(proto.Message))).(*Res)
}
