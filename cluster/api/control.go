package api

import (
	"context"
	"crypto/ed25519"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// Control is the backend of ControlService, which manages dual control. Under dual control, a dangerous call runs only
// after enough designated approvers, or the holder of the root key, have approved it.
type Control interface {
	GetControl(context.Context, Caller, *rppv1.GetControlRequest) (*rppv1.GetControlResponse, error)
	SetApprovers(context.Context, Caller, *rppv1.SetApproversRequest) (*rppv1.SetApproversResponse, error)
	Approve(context.Context, Caller, *rppv1.ApproveRequest) (*rppv1.ApproveResponse, error)
	Reject(context.Context, Caller, *rppv1.RejectRequest) (*rppv1.RejectResponse, error)
}

// approverCountMax bounds the list of approvers.
const approverCountMax = 16

// controlService serves ControlService.
type controlService struct{ s *Server }

func (c controlService) GetControl(ctx context.Context, req *rppv1.GetControlRequest) (*rppv1.GetControlResponse, error) {
	return handleUnary(ctx, c.s, req, noCheck[rppv1.GetControlRequest], c.s.Control.GetControl)
}

func (c controlService) SetApprovers(ctx context.Context, req *rppv1.SetApproversRequest) (*rppv1.SetApproversResponse, error) {
	return handleUnary(ctx, c.s, req, checkApprovers, c.s.Control.SetApprovers)
}

func (c controlService) Approve(ctx context.Context, req *rppv1.ApproveRequest) (*rppv1.ApproveResponse, error) {
	return handleUnary(ctx, c.s, req, checkApprove, c.s.Control.Approve)
}

func (c controlService) Reject(ctx context.Context, req *rppv1.RejectRequest) (*rppv1.RejectResponse, error) {
	return handleUnary(ctx, c.s, req, noCheck[rppv1.RejectRequest], c.s.Control.Reject)
}

func checkApprovers(r *rppv1.SetApproversRequest) error {
	return checkEach("approvers", r.Approvers, approverCountMax, checkNode)
}

func checkApprove(r *rppv1.ApproveRequest) error {
	// The signature is optional. If present, it is made with the root key, and replaces the approval of all approvers.
	if n := len(r.RootSignature); n != 0 && n != ed25519.SignatureSize {
		return badField("root_signature", "has %d bytes, but must have %d", n, ed25519.SignatureSize)
	}
	return nil
}
