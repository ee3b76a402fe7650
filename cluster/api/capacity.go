package api

import (
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
)

// Capacity is the backend of CapacityService, which provides data for capacity planning. ReadLoad sends the load that
// each voter (Raft member) has recorded while it was the leader.
type Capacity interface {
	ReadLoad(ctx context.Context, caller Caller, req *rppv1.ReadLoadRequest, send func(*rppv1.ReadLoadResponse) error) error
}

// capacityService handles the RPCs of CapacityService. It validates each request, and passes it to the Capacity backend.
type capacityService struct{ s *Server }

func (c capacityService) ReadLoad(ctx context.Context, req *rppv1.ReadLoadRequest, out rppv1connect.CapacityServiceReadLoadServerStream) error {
	if err := checkPeriod(req.SinceMs, req.UntilMs); err != nil {
		return c.s.toWire(ctx, err)
	}
	return c.s.streamError(ctx, c.s.Capacity.ReadLoad(ctx, CallerOf(ctx), req, out.Send))
}
