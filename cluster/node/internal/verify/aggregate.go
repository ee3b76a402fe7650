package verify

import (
	"context"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/jobspec"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit"
	"rpp-node/prover/proving"
	"rpp-node/prover/spec"
)

// verifyAggregate verifies an aggregate file. asked is the caller's minimum circuit version.
func (ver *Verifier) verifyAggregate(ctx context.Context, caller api.Caller, file []byte, asked uint32) (*rppv1.VerifyResponse, error) {
	done, err := ver.Catalog.Slots.Acquire(ctx, QueueKey(caller.Tenant, caller.ID.String()))
	if err != nil {
		return nil, err
	}
	began := ver.Self.Now()
	resp, v := judgeAggregate(file, ver.Self.ChainID, ver.Policy.SecurityFloor())
	took := ver.Self.Now().Sub(began)
	done()
	resp.VerifyMs = took.Seconds() * 1000
	ver.Telemetry.Tracker.VerifiedForClient(spec.Aggregate, took, resp.Code)
	if v == nil {
		ver.Telemetry.Refused("proof", spec.Aggregate, resp.Reason)
		return resp, nil
	}
	// The cluster's minimum matters only if the aggregate's set, or a set that it can adopt, has a superseded circuit.
	if v.CheckMinVersion(circuit.NewestVersion()) != nil {
		minimum, err := ver.minVersion(ctx)
		if err != nil {
			return nil, err
		}
		asked = max(asked, minimum)
	}
	if err := v.CheckMinVersion(asked); err != nil {
		resp.Code, resp.Reason = string(proving.CodeMinVersion), err.Error()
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
		if leaves, err := v.Leaves(); err == nil {
			resp.Spec.Weakness = leaves.Weakness()
		}
		err = v.CheckFloor(floor)
	}
	if err != nil {
		resp.Code, resp.Reason = verdictCode(err), err.Error()
		return resp, nil
	}
	return resp, v
}
