package verify

import (
	"context"
	"errors"
	"fmt"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine"
	"rpp-node/prover/key"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/verifier"
)

// Verify verifies a proof file, a bundle or an aggregate. This node derives the verifying keys of the circuits that
// the file names.
func (ver *Verifier) Verify(ctx context.Context, caller api.Caller, req *rppv1.VerifyRequest) (*rppv1.VerifyResponse, error) {
	if aggregate.Is(req.ProofFile) {
		return ver.verifyAggregate(ctx, caller, req)
	}
	if bundle.Is(req.ProofFile) {
		return ver.verifyBundle(ctx, caller, req)
	}
	f, err := container.Decode(req.ProofFile)
	if err != nil {
		ver.Telemetry.Refused("proof", "", err.Error())
		return &rppv1.VerifyResponse{Code: string(engine.CodeFile), Reason: err.Error()}, nil
	}
	if f.IsRegistered() {
		return nil, errRegistered()
	}
	if err := bundle.Alone(bundle.Of(f)); err != nil && !req.BundleChild {
		ver.Telemetry.Refused("proof", f.Family, err.Error())
		return &rppv1.VerifyResponse{Spec: jobspec.OfFile(f), Code: string(family.CodeStatement), Reason: err.Error()}, nil
	}
	return ver.verifyFile(ctx, caller, f, req.MinVersion)
}

// verifyBundle verifies the children of a bundle and the links between them.
func (ver *Verifier) verifyBundle(ctx context.Context, caller api.Caller, req *rppv1.VerifyRequest) (*rppv1.VerifyResponse, error) {
	childRefused := false // verifyFile has then counted the refusal
	resp, err := jobspec.VerifyChildren(func(each func(*container.File) error) (bundle.Span, error) {
		return bundle.Verify(req.ProofFile, each)
	}, func(f *container.File) (*rppv1.VerifyResponse, error) {
		child, err := ver.verifyFile(ctx, caller, f, req.MinVersion)
		childRefused = !child.GetAccepted()
		return child, err
	})
	if err == nil && !resp.Accepted && !childRefused {
		ver.Telemetry.Refused("proof", "", resp.Reason)
	}
	return resp, err
}

// errRegistered refuses to give a verdict on the proof of a registered circuit. Voters do not recompute a tenant's
// preprocessed commitment, so only a check against the whole definition shows what such a file proves.
func errRegistered() error {
	err := fault.New(fault.CodeField, "proof_file: this is the proof of a registered circuit, which this call does not verify")
	err.Remedy = "verify it against the circuit's definition with 'rpp-node verify --circuit'"
	return err
}

// verifyFile verifies one proof. asked is the caller's minimum circuit version.
func (ver *Verifier) verifyFile(ctx context.Context, caller api.Caller, f *container.File, asked uint32) (*rppv1.VerifyResponse, error) {
	resp := &rppv1.VerifyResponse{Spec: jobspec.OfFile(f)}
	done, err := ver.Catalog.Slots.Acquire(ctx, QueueKey(caller.Tenant, caller.ID.String())) // the slot also covers key derivation
	if err != nil {
		return nil, err
	}
	vk, err := ver.Catalog.Derived.Named(f.Family, f.Variant, f.Profile, f.Hash, f.Fingerprint)
	if err != nil {
		done()
		ver.Telemetry.Refused("key", f.Family, err.Error())
		resp.Code, resp.Reason = string(engine.CodeFingerprint), err.Error()
		return resp, nil
	}
	began := ver.Self.Now()
	report, err := checkFile(vk, f, ver.Self.ChainID, ver.Policy.SecurityFloor())
	took := ver.Self.Now().Sub(began)
	done()
	resp.VerifyMs, resp.ProvenBits = took.Seconds()*1000, report
	jobspec.Describe(resp.Spec, vk.Version)
	if err != nil {
		resp.Code, resp.Reason = verdictCode(err), err.Error()
		ver.Telemetry.Refused("proof", f.Family, err.Error())
	}
	ver.Telemetry.Tracker.VerifiedForClient(f.Family, took, resp.Code)
	if err != nil {
		return resp, nil
	}
	// A valid proof of an old circuit version is not a sign of tampering, so its rejection is not counted as such.
	if resp.Spec.Weakness != "" {
		if asked, err = ver.minVersion(ctx, asked); err != nil {
			return nil, err
		}
	}
	if err := family.CheckMinVersion(vk, asked); err != nil {
		resp.Code, resp.Reason = verdictCode(err), err.Error()
	}
	resp.Accepted = resp.Code == ""
	return resp, nil
}

// minVersion raises a caller's minimum circuit version to the cluster's. It asks the leader, and falls back to the value that
// this voter has applied. A worker has no state to fall back on.
func (ver *Verifier) minVersion(ctx context.Context, asked uint32) (uint32, error) {
	if asked == 0 { // The default already refuses every superseded version.
		return 0, nil
	}
	if !ver.View.Leading() {
		if s, ok := ver.Peers.AskLeader(ctx); ok {
			return max(asked, s.MinCircuitVersion), nil
		}
	}
	if ver.Machine == nil {
		return 0, fault.New(fault.CodeNoLeader, "this worker cannot reach the leader to check whether the cluster accepts a superseded circuit version")
	}
	return max(asked, view.MinVersionIn(ver.Machine)), nil
}

// checkFile verifies a proof file that is not tied to a job. The file's metadata must match the verifying key.
func checkFile(vk *key.Verifying, f *container.File, chainID uint64, floor float64) (bits float64, err error) {
	switch {
	case vk.Family != f.Family || vk.Variant != f.Variant:
		return 0, &engine.Rejection{Code: engine.CodeFamily, Err: fmt.Errorf("the file names circuit %s/%s, but its verifying key is for %s/%s", f.Family, f.Variant, vk.Family, vk.Variant)}
	case f.Field != vk.Field || f.Profile != vk.Profile.Name || f.Hash != vk.Hash.String():
		return 0, &engine.Rejection{Code: family.CodeProfile, Err: fmt.Errorf("the file has field %s, profile %s and hash %s, but its verifying key has %s, %s and %s", f.Field, f.Profile, f.Hash, vk.Field, vk.Profile.Name, vk.Hash)}
	case f.ChainID != chainID:
		return 0, &engine.Rejection{Code: family.CodeChain, Err: fmt.Errorf("the file is bound to chain %d, but this cluster proves for chain %d", f.ChainID, chainID)}
	}
	judgement, err := family.Begin(vk, chainID, f.LogHeights, floor)
	if err != nil {
		return 0, err
	}
	return judgement.Report.Proven().Bits(), judgement.Verify(f.Publics, f.Proof)
}

func verdictCode(err error) string {
	if code := rejectionCode(err); code != "" {
		return code
	}
	var v *verifier.Error
	if errors.As(err, &v) {
		return string(v.Code)
	}
	var below *soundness.BelowFloorError
	if errors.As(err, &below) {
		return string(family.CodeFloor)
	}
	if errors.Is(err, key.ErrHeights) {
		return string(family.CodeHeights)
	}
	return string(fault.CodeProofRejected)
}
