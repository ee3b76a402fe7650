package keyservice

import (
	"context"
	"fmt"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
	"rpp-node/prover/circuit"
)

// SetMinVersion sets the version below which Verify refuses superseded circuits even if its caller accepts them. Lowering the
// minimum weakens what the cluster guarantees, so it needs approval under dual control.
func (ks *Service) SetMinVersion(ctx context.Context, caller api.Caller, req *rppv1.SetMinVersionRequest) (*rppv1.SetMinVersionResponse, error) {
	if newest := circuit.NewestVersion(); req.Version < 1 || req.Version > newest {
		return nil, fault.New(fault.CodeField, "version: %d is not between 1 and %d, the newest circuit version of this release", req.Version, newest)
	}
	if err := ks.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	resp := &rppv1.SetMinVersionResponse{Version: req.Version, Former: view.MinVersionIn(ks.Machine)}
	if resp.Version == resp.Former {
		return resp, nil
	}
	if resp.Version < resp.Former {
		if err := ks.Access.RequireApproval(ctx, caller, "lower the minimum circuit version to %d", req.Version); err != nil {
			return nil, err
		}
	}
	note := fsm.NewAuditNote("cluster.min-version", fmt.Sprint(resp.Version), "former", fmt.Sprint(resp.Former))
	if _, err := ks.Commit.Finish(ctx, caller, &fsm.SetMinVersion{Version: req.Version}, note, resp); err != nil {
		return nil, err
	}
	return resp, nil
}

// failSupersededJobs fails the unfinished jobs of a superseded circuit version, which an earlier release has accepted
// or a backup has brought back. The state machine does not know which versions are superseded, so old logs replay unchanged.
func (ks *Service) failSupersededJobs(ctx context.Context) {
	var live []*fsm.Job
	refusals := map[fsm.VariantID]error{}
	ks.Machine.View(func(s *fsm.State) {
		for _, k := range s.Keys() {
			if err := keys.CheckProvable(k.VariantID); err != nil {
				refusals[k.VariantID] = err
			}
		}
		live = s.LiveJobsOfVariants(func(id fsm.VariantID) bool { return refusals[id] != nil })
	})
	for _, j := range live {
		failure := &fsm.FailJob{Job: j.ID, AcceptIndex: j.AcceptIndex, Code: fault.CodeMinVersion, Reason: refusals[j.VariantID].Error()}
		if ks.Commit.Try(ctx, failure) == nil { // The next round tries again.
			return
		}
	}
}
