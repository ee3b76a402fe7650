package jobs

import (
	"cmp"
	"context"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cluster/state/keys"
	"rpp-node/prover/definition/spec"
	"rpp-node/scheduler"
)

// Message converts a job to its API message. On the leader, it adds the scheduler's information to the
// replicated record.
func (js *Service) Message(ctx context.Context, j *fsm.Job) *rppv1.Job {
	m := js.StateMessage(ctx, j)
	m.Code, m.Reason, m.WitnessBytes, m.Revived, m.KeyEpoch = string(j.Code), j.Reason, j.WitnessBytes, j.RevivalCount, j.Epoch
	if j.Code != "" {
		m.Remedy = fault.New(j.Code, "").Remedy
	}
	if s, err := spec.Decode(j.Spec); err == nil {
		m.Spec = jobspec.Message(s)
		_, version := keys.Shown(j.VariantID)
		jobspec.Describe(m.Spec, version)
		m.Remedy = jobspec.Remedy(m)
	}
	if j.IsRegistered() {
		js.Machine.View(func(s *fsm.State) {
			c, _ := s.CircuitOf(j)
			m.CircuitName = c.Name
		})
	}
	bits := js.Catalog.Of(j).Security(ctx)
	m.ProvenBits, m.ConjecturedBits, m.SecurityWarning = bits.Proven, bits.Conjectured, bits.Warning
	if r := j.Release; r != nil {
		m.ProofDigest, m.ProofBytes = r.ProofDigest[:], r.ProofBytes
		for _, receipt := range r.Receipts {
			m.Receipts = append(m.Receipts, &rppv1.Receipt{Voter: receipt.Voter[:], Signature: receipt.Signature[:], Build: receipt.Build})
		}
	}
	if !j.IsLive() && js.Leader != nil {
		m.Attempts = uint32(js.Leader.Attempts(ctx, j.ID))
	}
	if v := j.Violation; v != nil {
		m.Violation = &rppv1.Violation{Table: v.Table, Row: v.Row, Constraint: v.Constraint, Unbalanced: v.Unbalanced, Bus: v.Bus}
	}
	if j.State == fsm.Released {
		m.Attempts = max(m.Attempts, 1) // the attempts may have run under another leader
	}
	if j.IsLive() && js.Leader != nil {
		if jobspec.KindOfJob(&j.Statement).Witness == jobspec.FromCaller {
			m.Feed = js.Leader.Feed(ctx, j.ID)
		}
		var why *fault.Error
		if js.Machine.View(func(s *fsm.State) { why = s.CheckJobRunnable(j) }); why != nil {
			m.Decision, m.OtherJob = "held: "+why.Message, nil
		}
	}
	return m
}

// messageFor is Message for a tenant, for which a shared job may have ended earlier than for the others. An empty tenant
// stands for a caller who sees the job of all tenants.
func (js *Service) messageFor(ctx context.Context, j *fsm.Job, tenant string) *rppv1.Job {
	m := js.Message(ctx, j.ViewFor(tenant))
	u := j.UrgencyFor(cmp.Or(tenant, soleTenant(j)))
	m.DeadlineMs, m.Priority, m.MaxWorkers = u.DeadlineMS, u.Priority, uint32(u.WorkersMax)
	if m.State == rppv1.JobState_JOB_STATE_CANCELLED {
		m.CancelledBy = j.CancelledBy(tenant)
	}
	return m
}

// soleTenant returns the tenant of a job, or an empty string if several tenants have submitted the job.
func soleTenant(j *fsm.Job) (tenant string) {
	for _, s := range j.Subscriptions {
		if tenant != "" && s.Tenant != tenant {
			return ""
		}
		tenant = s.Tenant
	}
	return tenant
}

// StateMessage is the part of Message that says where a job stands: its ID, state, times and device, and the
// scheduler's information if the job is unfinished.
func (js *Service) StateMessage(ctx context.Context, j *fsm.Job) *rppv1.Job {
	m := &rppv1.Job{Id: j.ID[:], State: rppv1.JobState(j.State), AcceptedMs: j.AcceptedMS, FinishedMs: j.FinishedMS}
	if j.Release != nil {
		js.Machine.View(func(s *fsm.State) {
			if by, ok := s.Member(j.Release.Assembler); ok {
				m.Device = by.Name
			}
		})
	}
	if j.IsLive() && js.Leader != nil {
		if v, ok, err := js.Leader.Job(ctx, j.ID); err == nil && ok {
			running(m, v)
		}
	}
	return m
}

// subscriptions returns up to 16 of a job's subscriptions: those of tenant, or of all tenants if tenant is empty.
// The API layer sets the caller's own tenant in every request.
func subscriptions(j *fsm.Job, tenant string) (list []*rppv1.Subscription) {
	const most = 16
	for _, s := range j.Subscriptions {
		if (tenant == "" || s.Tenant == tenant) && len(list) < most {
			list = append(list, &rppv1.Subscription{Tenant: s.Tenant, IdempotencyKey: s.Key})
		}
	}
	return list
}

// running adds the scheduler's information about an unfinished job.
func running(m *rppv1.Job, v scheduler.JobView) {
	m.Attempts, m.Decision = uint32(v.Attempts), v.Decision
	m.OtherJob = leaderstate.OtherJob(v.Other)
	switch v.State {
	case scheduler.JobLeased:
		m.State = rppv1.JobState_JOB_STATE_RUNNING
		if p := v.Progress; p.Stage != "" {
			m.Progress = &rppv1.Progress{Stage: p.Stage, Percent: uint32(100 * p.Done), LeftMs: p.Left.Milliseconds(), Late: p.Late, Paused: p.Paused}
			m.Progress.Queued = p.Queued
			m.Progress.StagePercent = uint32(100 * p.StageDone)
		}
	case scheduler.JobAssembled, scheduler.JobEnded:
		m.State = rppv1.JobState_JOB_STATE_ASSEMBLED
	}
	var names []string
	for _, d := range v.Devices {
		names = append(names, string(d))
	}
	m.Device = strings.Join(names, ", ")
}
