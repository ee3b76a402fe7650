package node

import (
	"context"
	"errors"
	"fmt"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/prover/bundle"
	"rpp-node/prover/container"
	"rpp-node/prover/key"
	"rpp-node/prover/proving"
	"rpp-node/prover/soundness"
	"rpp-node/prover/verifier"
)

// Verify judges a proof file or a bundle by the keys that this node derives for what the file names.
func (j jobs) Verify(ctx context.Context, caller api.Caller, req *rppv1.VerifyRequest) (*rppv1.VerifyResponse, error) {
	n := j.n
	if bundle.Is(req.ProofFile) {
		return VerifyChildren(func(each func(*container.File) error) (bundle.Span, error) {
			return bundle.Verify(req.ProofFile, each)
		}, func(f *container.File) (*rppv1.VerifyResponse, error) {
			return n.verifyFile(ctx, caller, f, req.MinVersion)
		})
	}
	f, err := container.Decode(req.ProofFile)
	if err != nil {
		n.refused("proof", "", err.Error())
		return &rppv1.VerifyResponse{Code: string(proving.CodeFile), Reason: err.Error()}, nil
	}
	if err := bundle.Alone(bundle.Of(f)); err != nil && !req.BundleChild {
		n.refused("proof", f.Family, err.Error())
		return &rppv1.VerifyResponse{Spec: fileMessage(f), Code: string(proving.CodeStatement), Reason: err.Error()}, nil
	}
	return n.verifyFile(ctx, caller, f, req.MinVersion)
}

// VerifyChildren gathers the verdict on a bundle. walk is bundle.Verify or bundle.VerifyStream, and
// verify judges one child. A bundle that proves nothing is a verdict, not an error.
func VerifyChildren(walk func(each func(*container.File) error) (bundle.Span, error), verify func(*container.File) (*rppv1.VerifyResponse, error)) (*rppv1.VerifyResponse, error) {
	resp := &rppv1.VerifyResponse{}
	span, err := walk(func(f *container.File) error {
		child, err := verify(f)
		if err != nil {
			return err
		}
		if !child.Accepted {
			resp.Code = or(child.Code, string(fault.CodeProofRejected))
			return errors.New(child.Reason)
		}
		if len(resp.Children) == 0 || child.ProvenBits < resp.ProvenBits {
			resp.ProvenBits = child.ProvenBits
		}
		resp.VerifyMs += child.VerifyMs
		resp.Children = append(resp.Children, &rppv1.VerifiedChild{Spec: child.Spec, VerifyMs: child.VerifyMs, ProvenBits: child.ProvenBits})
		return nil
	})
	switch {
	case err == nil:
		resp.Accepted, resp.Before, resp.After = true, span.Before.AppendCanonical(nil), span.After.AppendCanonical(nil)
		return resp, nil
	case resp.Code != "":
	case errors.Is(err, bundle.ErrLink):
		resp.Code = string(fault.CodeLink)
	case errors.Is(err, bundle.ErrFile), errors.Is(err, container.ErrContainer):
		resp.Code = string(proving.CodeFile)
	default:
		return nil, err
	}
	resp.Reason, resp.ProvenBits = err.Error(), 0
	return resp, nil
}

// verifyFile judges one proof. asked is the caller's minimum circuit version.
func (n *Node) verifyFile(ctx context.Context, caller api.Caller, f *container.File, asked uint32) (*rppv1.VerifyResponse, error) {
	resp := &rppv1.VerifyResponse{Spec: fileMessage(f)}
	done, err := n.judging.take(ctx, turnOf(caller.Tenant, caller.ID.String())) // for deriving its key, too
	if err != nil {
		return nil, err
	}
	vk, err := n.named.Named(f.Family, f.Variant, f.Profile, f.Hash, f.Fingerprint)
	if err != nil {
		done()
		n.refused("key", f.Family, err.Error())
		resp.Code, resp.Reason = string(proving.CodeFingerprint), err.Error()
		return resp, nil
	}
	began := n.cfg.Now()
	report, err := judgeFile(vk, f, n.member.ChainID, n.member.SecurityFloor)
	took := n.cfg.Now().Sub(began)
	done()
	resp.VerifyMs, resp.ProvenBits = took.Seconds()*1000, report
	Describe(resp.Spec, vk.Version)
	if err != nil {
		resp.Code, resp.Reason = verdictCode(err), err.Error()
		n.refused("proof", f.Family, err.Error())
	}
	n.tracker.VerifiedForClient(f.Family, took, resp.Code)
	if err != nil {
		return resp, nil
	}
	// A sound proof of an old version is no sign of tampering, so its refusal is not counted as one.
	if resp.Spec.Weakness != "" {
		minimum, err := n.minVersion(ctx)
		if err != nil {
			return nil, err
		}
		asked = max(asked, minimum)
	}
	if err := proving.CheckMinVersion(vk, asked); err != nil {
		resp.Code, resp.Reason = verdictCode(err), err.Error()
	}
	resp.Accepted = resp.Code == ""
	return resp, nil
}

// judgeFile verifies a file that nobody has asked for: the key decides everything that the
// file says about itself.
func judgeFile(vk *key.Verifying, f *container.File, chainID uint64, floor float64) (bits float64, err error) {
	switch {
	case vk.Family != f.Family || vk.Variant != f.Variant:
		return 0, &proving.Rejection{Code: proving.CodeFamily, Err: fmt.Errorf("the file says %s/%s, its key is of %s/%s", f.Family, f.Variant, vk.Family, vk.Variant)}
	case f.Field != vk.Field || f.Profile != vk.Profile.Name || f.Hash != vk.Hash.String():
		return 0, &proving.Rejection{Code: proving.CodeProfile, Err: fmt.Errorf("the file says %s, %s, %s, its key %s, %s, %s", f.Field, f.Profile, f.Hash, vk.Field, vk.Profile.Name, vk.Hash)}
	case f.ChainID != chainID:
		return 0, &proving.Rejection{Code: proving.CodeChain, Err: fmt.Errorf("the file is bound to chain %d, this cluster is of chain %d", f.ChainID, chainID)}
	}
	judgement, err := proving.Begin(vk, chainID, f.LogHeights, floor)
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
		return string(proving.CodeFloor)
	}
	if errors.Is(err, key.ErrHeights) {
		return string(proving.CodeHeights)
	}
	return string(fault.CodeProofRejected)
}
