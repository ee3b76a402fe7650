package jobs

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader"
	"rpp-node/cluster/internal/replication/replica"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/state/fsm"
)

// Tenants implements TenantService.
type Tenants struct {
	Self      *self.Self
	Machine   *fsm.Machine   // nil on a worker
	Leader    *leader.Leader // nil on a worker
	Access    self.Approver
	Commit    self.Committer
	Allowance func(tenant string) replica.Allowance

	setting sync.Mutex // held from reading a tenant's limits until their replacement is committed
}

// List returns one tenant or all tenants, with their users.
func (svc *Tenants) List(ctx context.Context, _ api.Caller, req *rppv1.ListTenantsRequest) (*rppv1.ListTenantsResponse, error) {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	resp, names := &rppv1.ListTenantsResponse{}, []string{req.Tenant}
	if req.Tenant != "" && !svc.known(req.Tenant) {
		return nil, noTenant(req.Tenant)
	}
	svc.Machine.View(func(s *fsm.State) {
		if req.Tenant == "" {
			names = s.TenantNames()
		}
		resp.DefaultLimits = limitsMessage(s.Tenant(fsm.DefaultTenant).TenantLimits)
		for _, m := range s.Members() {
			if m.Role != fsm.RoleVoter && m.Role != fsm.RoleWorker && (req.Tenant == "" || m.Tenant == req.Tenant) {
				resp.Users = append(resp.Users, &rppv1.User{Id: m.ID.String(), Name: m.Name, Role: m.Role.String(), Tenant: m.Tenant, JoinedMs: m.JoinedMS})
			}
		}
	})
	resp.Tenants = svc.messages(ctx, names...)
	return resp, nil
}

// Set changes the limits that the request names.
func (svc *Tenants) Set(ctx context.Context, caller api.Caller, req *rppv1.SetTenantRequest) (*rppv1.SetTenantResponse, error) {
	svc.setting.Lock()
	defer svc.setting.Unlock()
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	c, unknown := &fsm.SetTenant{Name: req.Tenant}, req.Tenant != fsm.DefaultTenant && !svc.known(req.Tenant)
	svc.Machine.View(func(s *fsm.State) { c.TenantLimits = s.Tenant(req.Tenant).TenantLimits })
	former := c.TenantLimits
	replace(&c.Weight, req.Weight)
	replace(&c.Jobs, req.Jobs)
	replace(&c.Devices, req.Devices)
	replace(&c.StoredBytes, req.StoredBytes)
	note := fsm.NewAuditNote("tenant.set", req.Tenant, "now", describeLimits(c.TenantLimits), "former", describeLimits(former))
	if _, err := svc.Commit.Finish(ctx, caller, c, note, nil); err != nil {
		return nil, err
	}
	return &rppv1.SetTenantResponse{Tenant: svc.messages(ctx, req.Tenant)[0], Unknown: unknown}, nil
}

func replace[T any](field, value *T) {
	if value != nil {
		*field = *value
	}
}

func describeLimits(l fsm.TenantLimits) string {
	return fmt.Sprintf("weight %d, jobs %d, devices %d, bytes %d", l.Weight, l.Jobs, l.Devices, l.StoredBytes)
}

// Suspend begins or ends a suspension. Under dual control, ending it needs approval.
func (svc *Tenants) Suspend(ctx context.Context, caller api.Caller, req *rppv1.SuspendTenantRequest) (*rppv1.SuspendTenantResponse, error) {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	action, unknown := "tenant.suspend", !svc.known(req.Tenant)
	if req.Resume {
		if action = "tenant.resume"; unknown && !svc.Commit.Outcome(caller).Done {
			return nil, noTenant(req.Tenant)
		}
		if err := svc.Access.RequireApproval(ctx, caller, "resume tenant %s", req.Tenant); err != nil {
			return nil, err
		}
	}
	note := fsm.NewAuditNote(action, req.Tenant, "reason", req.Reason)
	if _, err := svc.Commit.Finish(ctx, caller, &fsm.SuspendTenant{Name: req.Tenant, Reason: req.Reason, Resume: req.Resume}, note, nil); err != nil {
		return nil, err
	}
	return &rppv1.SuspendTenantResponse{Tenant: svc.messages(ctx, req.Tenant)[0], Unknown: unknown}, nil
}

// CancelJobs cancels all unfinished work of a tenant.
func (svc *Tenants) CancelJobs(ctx context.Context, caller api.Caller, req *rppv1.CancelTenantJobsRequest) (*rppv1.CancelTenantJobsResponse, error) {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	if !svc.known(req.Tenant) && !svc.Commit.Outcome(caller).Done {
		return nil, noTenant(req.Tenant)
	}
	var count uint32
	for partial := true; partial; {
		result, err := svc.Commit.Finish(ctx, caller, &fsm.CancelTenantJobs{Tenant: req.Tenant}, fsm.NewAuditNote("tenant.cancel", req.Tenant), nil)
		if err != nil {
			return nil, err
		}
		count += uint32(result.Count)
		partial = result.Partial
	}
	return &rppv1.CancelTenantJobsResponse{Cancelled: max(count, svc.Commit.Outcome(caller).Count)}, nil
}

// DeleteJobs deletes the named jobs, or all jobs whose proofs the tenant has fetched.
func (svc *Tenants) DeleteJobs(ctx context.Context, caller api.Caller, req *rppv1.DeleteJobsRequest) (*rppv1.DeleteJobsResponse, error) {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	note := fsm.NewAuditNote("job.delete", req.Tenant)
	var count int
	var err error
	if req.Fetched {
		count, err = svc.deleteFetched(ctx, caller, req.Tenant, note)
	} else {
		count, err = svc.deleteNamed(ctx, caller, req, note)
	}
	return &rppv1.DeleteJobsResponse{Deleted: max(uint32(count), svc.Commit.Outcome(caller).Count)}, err
}

func (svc *Tenants) deleteNamed(ctx context.Context, caller api.Caller, req *rppv1.DeleteJobsRequest, note fsm.AuditNote) (int, error) {
	c := &fsm.DeleteJobs{Tenant: req.Tenant}
	for _, id := range req.Jobs {
		c.Jobs = append(c.Jobs, fsm.JobID(id))
	}
	result, err := svc.Commit.Finish(ctx, caller, c, note, nil)
	if err != nil {
		return 0, err
	}
	return result.Count, nil
}

func (svc *Tenants) deleteFetched(ctx context.Context, caller api.Caller, tenant string, note fsm.AuditNote) (count int, _ error) {
	for {
		c := &fsm.DeleteJobs{Tenant: tenant}
		svc.Machine.View(func(s *fsm.State) { c.Jobs = s.FetchedJobs(tenant) })
		if len(c.Jobs) == 0 {
			_, err := svc.Commit.Finish(ctx, caller, nil, fsm.AuditNote{}, nil) // A later attempt must not delete newer jobs.
			return count, err
		}
		result, err := svc.Commit.Step(ctx, caller, c, note)
		if err != nil || result.Repeated {
			return count, err
		}
		count += result.Count
	}
}

func (svc *Tenants) known(tenant string) (known bool) {
	svc.Machine.View(func(s *fsm.State) { known = slices.Contains(s.TenantNames(), tenant) })
	return known
}

func noTenant(name string) error {
	err := fault.New(fault.CodeNoEntry, "tenant %s has no user, job, circuit or settings", name)
	err.Remedy = "list the tenants with 'rpp-node tenants list'"
	return err
}

func (svc *Tenants) messages(ctx context.Context, names ...string) []*rppv1.Tenant {
	users, devices := map[string]uint32{}, map[string]uint32{}
	svc.Machine.View(func(s *fsm.State) {
		for _, m := range s.Members() {
			users[m.Tenant]++
		}
	})
	view, _ := svc.Leader.View(ctx) // Without a term, no device is known.
	for _, t := range view.Tenants {
		devices[t.Name] = uint32(t.Devices)
	}
	list := make([]*rppv1.Tenant, len(names))
	for i, name := range names {
		a := svc.Allowance(name)
		svc.Machine.View(func(s *fsm.State) {
			own, limits := s.Tenant(name), s.LimitsOf(name)
			limits.Jobs, limits.StoredBytes = s.JobsLimit(name), a.LimitBytes
			list[i] = &rppv1.Tenant{
				Name: name, Limits: limitsMessage(limits), OwnLimits: limitsMessage(own.TenantLimits),
				Suspended: own.Suspended, SuspendedReason: own.Reason, SuspendedBy: own.By, SuspendedMs: own.AtMS,
				UnfinishedJobs: uint32(s.LiveJobsOf(name)), Devices: devices[name], Users: users[name],
				StoredBytes: a.Total(), WitnessBytes: a.Witnesses, ProofBytes: a.Proofs, CircuitBytes: a.Circuits, ReservedBytes: a.Reserved,
				UnusedBytes: a.Unused,
			}
		})
	}
	return list
}

func limitsMessage(l fsm.TenantLimits) *rppv1.TenantLimits {
	return &rppv1.TenantLimits{Weight: l.Weight, Jobs: l.Jobs, Devices: l.Devices, StoredBytes: l.StoredBytes}
}
