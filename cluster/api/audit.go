package api

import (
	"context"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// Audit is AuditService.
type Audit interface {
	ReadAudit(ctx context.Context, caller Caller, req *rppv1.ReadAuditRequest, send func(*rppv1.ReadAuditResponse) error) error
}

// audits serves AuditService.
type audits struct{ s *Server }

func (a audits) ReadAudit(ctx context.Context, req *connect.Request[rppv1.ReadAuditRequest], out *connect.ServerStream[rppv1.ReadAuditResponse]) error {
	r := req.Msg
	if err := checkPeriod(r.SinceMs, r.UntilMs); err != nil {
		return a.s.toWire(ctx, err)
	}
	if r.To > 0 && r.To < r.From {
		return a.s.toWire(ctx, badField("from, to", "%d to %d is not a valid range", r.From, r.To))
	}
	return a.s.ended(ctx, a.s.Audit.ReadAudit(ctx, CallerOf(ctx), r, out.Send))
}
