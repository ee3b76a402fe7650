package keyservice

import (
	"context"
	"fmt"
	"sync"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
	"rpp-node/prover/circuit"
)

// Rotate starts the next key epoch of a family. The keys are derived again, which gives the same keys unless
// different keys had been registered.
func (ks *Service) Rotate(ctx context.Context, caller api.Caller, req *rppv1.RotateRequest) (*rppv1.RotateResponse, error) {
	f, err := circuit.ByName(req.Family)
	if err != nil {
		return nil, fault.New(fault.CodeFamily, "family: %w", err)
	}
	grace := time.Duration(ks.Policy.Config().Limits.KeyGrace)
	if req.GraceMs != nil {
		grace = time.Duration(*req.GraceMs) * time.Millisecond
	}
	if err := ks.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	now := ks.FamilyOf(f.Name)
	next, until := max(now.Epoch, 1)+1, ks.Self.Now().Add(grace).UnixMilli()
	switch {
	case ks.Commit.Outcome(caller).Done, req.Epoch == now.Epoch && now.RotatedMS != 0: // This is a retry.
		until = ks.formerGrace(now)
	case req.Epoch != 0 && req.Epoch != next:
		return nil, fault.New(fault.CodeField, "epoch: the request is for epoch %d, but the next epoch of %s is %d", req.Epoch, f.Name, next)
	default:
		if err := ks.Access.RequireApproval(ctx, caller, "rotate the keys of %s with a grace of %s", f.Name, grace); err != nil {
			return nil, err
		}
		note := fsm.NewAuditNote("key.rotate", f.Name, "epoch", fmt.Sprint(next), "grace", grace.String())
		if _, err := ks.Commit.Finish(ctx, caller, &fsm.RotateKeys{Family: f.Name, Epoch: next, GraceUntilMS: until}, note, nil); err != nil {
			return nil, err
		}
		now = ks.FamilyOf(f.Name)
	}
	ks.FailOverdueJobs(ctx)
	for _, id := range keys.Wanted(f, ks.View.LogVersion()) {
		_, err := ks.EnsureKey(ctx, id)
		if err != nil && fault.KindOf(fault.Of(err).Code) == fault.Unavailable {
			// The rotation is committed. A client would retry after this error and so start another epoch. The
			// keys are derived on first use instead.
			ks.Self.Log.Warn("failed to derive the keys of the new epoch; they will be derived on first use", "family", f.Name, "epoch", now.Epoch, "error", err)
			break
		}
		if err != nil {
			return nil, err
		}
	}
	return &rppv1.RotateResponse{Epoch: now.Epoch, RotatedMs: now.RotatedMS, GraceUntilMs: until}, nil
}

// formerGrace returns the end of the grace period of a family's previous epoch.
func (ks *Service) formerGrace(f fsm.Family) int64 {
	until := f.RotatedMS // the grace period is over if the keys of that epoch have been dropped
	ks.Machine.View(func(s *fsm.State) {
		for _, k := range s.Keys() {
			if k.Family == f.Name {
				until = max(until, k.GraceUntilMS)
			}
		}
	})
	return until
}

// FamilyOf returns the key state of a family, or the zero value if the family has none yet.
func (ks *Service) FamilyOf(name string) (family fsm.Family) {
	ks.Machine.View(func(s *fsm.State) {
		for _, f := range s.Families() {
			if f.Name == name {
				family = f
			}
		}
	})
	return family
}

// overdueAtOnce is how many jobs are failed concurrently, so that they share writes to the log.
const overdueAtOnce = 64

// FailOverdueJobs fails the unfinished jobs whose key epoch has expired, or whose circuit version is superseded.
func (ks *Service) FailOverdueJobs(ctx context.Context) {
	ks.failSupersededJobs(ctx)
	for ctx.Err() == nil {
		var jobs []*fsm.Job
		ks.Machine.View(func(s *fsm.State) { jobs = s.JobsOfEndedEpochs(overdueAtOnce) })
		var ended sync.WaitGroup
		results := make([]*fsm.Result, len(jobs))
		for i, j := range jobs {
			ended.Go(func() {
				results[i] = ks.Commit.Try(ctx, &fsm.FailJob{
					Job: j.ID, AcceptIndex: j.AcceptIndex, Code: fault.CodeKeyEpoch,
					Reason: fmt.Sprintf("it was accepted in epoch %d of the keys of %s, which is over", j.Epoch, j.Family),
				})
			})
		}
		ended.Wait()
		for _, r := range results {
			if r == nil { // the next round tries again
				return
			}
		}
		if len(jobs) < overdueAtOnce {
			return
		}
	}
}
