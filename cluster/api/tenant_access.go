package api

import (
	"context"

	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/redact"
	"rpp-node/cluster/network/identity"
)

// This file isolates tenants, which are the accounts that own jobs. It decides which tenant a request acts for, and
// removes other tenants' data from answers.

// resolveTenant sets an empty *tenant to the caller's tenant, and returns an error if the caller may not act for
// *tenant. If required is true, a caller without a tenant, such as an operator, must name a tenant.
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

// checkJobVisible returns an error unless the job exists and the caller may access it. Both failures give the same
// error, so that a tenant cannot learn which jobs other tenants have. job must have digestBytes bytes.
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

// canAccessAny reports whether the caller may perform the action for all tenants, or for at least one of tenants.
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

// filterStatus removes from status the scheduling decisions and the running jobs that the caller may not see.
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

// filterMembers clears the running job of each device if the caller may not see that job.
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

// ownerChecker is an optional extension of Jobs. Owns reports whether a tenant has a job, a circuit or an aggregation
// with that ID. Without this extension, redaction keeps only the IDs of the objects that the answer describes.
type ownerChecker interface {
	Owns(tenant string, id [digestBytes]byte) bool
}

// redactionReader describes to package redact which IDs the caller may read.
func (s *Server) redactionReader(c Caller) redact.Reader {
	r := redact.Reader{All: c.canAccessAllTenants(identity.JobGet)}
	if backend, ok := s.Jobs.(ownerChecker); ok {
		r.Owns = func(id [digestBytes]byte) bool { return backend.Owns(c.Tenant, id) }
	}
	return r
}

// redactResponse returns res without the texts that the caller may not read. A node gets res unchanged, because the
// node may pass it on to any user, and filters it for that user.
func redactResponse[Res any](ctx context.Context, s *Server, res *Res) *Res {
	c := CallerOf(ctx)
	if c.Role.Node() || res == nil {
		return res
	}
	return any(redact.Message(s.redactionReader(c), any(res).(proto.Message))).(*Res)
}
