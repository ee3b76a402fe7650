package api

import (
	"context"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

func (c clusterService) Profile(ctx context.Context, req *connect.Request[rppv1.ProfileRequest]) (*connect.Response[rppv1.ProfileResponse], error) {
	return handleUnary(ctx, c.s, req, checkProfileRequest, c.s.Cluster.Profile)
}

func (p peerService) TakeProfile(ctx context.Context, req *connect.Request[rppv1.ProfileRequest]) (*connect.Response[rppv1.ProfileResponse], error) {
	return handleUnary(ctx, p.s, req, checkProfileRequest, p.s.Peer.TakeProfile)
}
