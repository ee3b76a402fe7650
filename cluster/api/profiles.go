package api

import (
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// Profile serves an operator's request for a CPU or heap profile of a node or a device.
func (c clusterService) Profile(ctx context.Context, req *rppv1.ProfileRequest) (*rppv1.ProfileResponse, error) {
	return handleUnary(ctx, c.s, req, checkProfileRequest, c.s.Cluster.Profile)
}

// TakeProfile serves a voter that relays such a request to the node that is to be profiled.
func (p peerService) TakeProfile(ctx context.Context, req *rppv1.ProfileRequest) (*rppv1.ProfileResponse, error) {
	return handleUnary(ctx, p.s, req, checkProfileRequest, p.s.Peer.TakeProfile)
}
