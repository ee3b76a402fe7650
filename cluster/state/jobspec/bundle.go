package jobspec

import (
	"cmp"
	"errors"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine"
)

// VerifyChildren combines the results for a bundle's children. walk is bundle.Verify or bundle.VerifyStream, and
// verify verifies one child. An invalid bundle is reported in the response, not as an error.
func VerifyChildren(walk func(each func(*container.File) error) (bundle.Span, error), verify func(*container.File) (*rppv1.VerifyResponse, error)) (*rppv1.VerifyResponse, error) {
	resp := &rppv1.VerifyResponse{}
	span, err := walk(func(f *container.File) error {
		child, err := verify(f)
		if err != nil {
			return err
		}
		if !child.Accepted {
			resp.Code = cmp.Or(child.Code, string(fault.CodeProofRejected))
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
		resp.Code = string(engine.CodeFile)
	default:
		return nil, err
	}
	resp.Reason, resp.ProvenBits = err.Error(), 0
	return resp, nil
}
