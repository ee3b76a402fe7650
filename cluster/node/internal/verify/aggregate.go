package verify

import (
	"context"
	"fmt"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
)

// verifyAggregate verifies an aggregate file with its items.
func (ver *Verifier) verifyAggregate(ctx context.Context, caller api.Caller, req *rppv1.VerifyRequest) (*rppv1.VerifyResponse, error) {
	done, err := ver.Catalog.Slots.Acquire(ctx, QueueKey(caller.Tenant, caller.ID.String()))
	if err != nil {
		return nil, err
	}
	began := ver.Self.Now()
	resp, v := judgeAggregate(req.ProofFile, ver.Self.ChainID, ver.Policy.SecurityFloor())
	var leaves *aggregate.Leaves
	if v != nil {
		leaves = judgeLeaves(resp, v, req)
	}
	took := ver.Self.Now().Sub(began)
	done()
	resp.VerifyMs = took.Seconds() * 1000
	if v == nil {
		ver.Telemetry.Tracker.VerifiedForClient(spec.Aggregate, took, resp.Code)
		ver.Telemetry.Refused("proof", spec.Aggregate, resp.Reason)
		return resp, nil
	}
	// The proof is valid, so a rejection of its items or its versions is not counted as tampering.
	ver.Telemetry.Tracker.VerifiedForClient(spec.Aggregate, took, "")
	if leaves == nil {
		return resp, nil
	}
	asked := req.MinVersion
	if resp.Spec.Weakness != "" {
		if asked, err = ver.minVersion(ctx, asked); err != nil {
			return nil, err
		}
	}
	if err := leaves.CheckMinVersion(asked); err != nil {
		resp.Code, resp.Reason = string(family.CodeMinVersion), err.Error()
	}
	resp.Accepted = resp.Code == ""
	return resp, nil
}

// judgeAggregate describes a file, and says why it is rejected. The second result is nil if it is rejected.
func judgeAggregate(file []byte, chainID uint64, floor float64) (*rppv1.VerifyResponse, *aggregate.Verified) {
	resp := &rppv1.VerifyResponse{}
	v, err := aggregate.SetOf(chainID).Verify(file)
	if err != nil {
		err = aggregate.Rejection(err)
	} else {
		resp.Spec, resp.ProvenBits = jobspec.Message(v.Spec()), v.Bits
		jobspec.Describe(resp.Spec, 0)
		err = v.CheckFloor(floor)
	}
	if err != nil {
		resp.Code, resp.Reason = verdictCode(err), err.Error()
		return resp, nil
	}
	return resp, v
}

// judgeLeaves checks a request's items against its aggregate. If they are rejected, it says why in resp, and returns nil.
func judgeLeaves(resp *rppv1.VerifyResponse, v *aggregate.Verified, req *rppv1.VerifyRequest) *aggregate.Leaves {
	leaves, err := v.Leaves(req.Items...)
	if err == nil && !req.AcceptUnseenLeaves {
		if err = leaves.CheckAllShown(); err != nil {
			err = fmt.Errorf("%w; send these files in items, or set accept_unseen_leaves", err)
		}
	}
	if err != nil {
		resp.Code, resp.Reason = string(aggregate.CodeLeaves), err.Error()
		return nil
	}
	resp.Spec.Weakness = leaves.Weakness()
	return leaves
}
