package api

import (
	"context"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
)

// Audit is the backend of AuditService. ReadAudit sends the requested records of this node's audit log, oldest first.
type Audit interface {
	ReadAudit(ctx context.Context, caller Caller, req *rppv1.ReadAuditRequest, send func(*rppv1.ReadAuditResponse) error) error
	// AcceptLoss lets a node continue although its audit log has lost records, for example because its disk was rolled back.
	AcceptLoss(context.Context, Caller, *rppv1.AcceptLossRequest) (*rppv1.AcceptLossResponse, error)
}

// auditService handles the RPCs of AuditService. It validates each request, and passes it to the Audit backend.
type auditService struct{ s *Server }

func (a auditService) ReadAudit(ctx context.Context, r *rppv1.ReadAuditRequest, out rppv1connect.AuditServiceReadAuditServerStream) error {
	if err := checkPeriod(r.SinceMs, r.UntilMs); err != nil {
		return a.s.toWire(ctx, err)
	}
	if r.To > 0 && r.To < r.From { // From and To select records by number, and a To of 0 sets no upper limit.
		return a.s.toWire(ctx, badField("from, to", "%d to %d is not a valid range", r.From, r.To))
	}
	return a.s.streamError(ctx, a.s.Audit.ReadAudit(ctx, CallerOf(ctx), r, out.Send))
}

func (a auditService) AcceptLoss(ctx context.Context, req *rppv1.AcceptLossRequest) (*rppv1.AcceptLossResponse, error) {
	return handleUnary(ctx, a.s, req, checkAcceptLoss, a.s.Audit.AcceptLoss)
}

func checkAcceptLoss(r *rppv1.AcceptLossRequest) error {
	if strings.TrimSpace(r.Reason) == "" {
		return badField("reason", "required")
	}
	return firstError(checkNode("node", r.Node), checkReason("reason", r.Reason))
}
