package api

import (
	"context"
	"maps"

	"connectrpc.com/connect"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/api/proto/rpp/internalv1/internalv1connect"
	"rpp-node/cluster/internal/upload"
)

// peerClient is the generated client of PeerService, except that it sends a witness without copying it. A witness is
// large, and the generated client would copy it into the encoded request.
type peerClient struct {
	internalv1connect.PeerServiceClient
}

// StoreWitness encodes the request without the witness, and lets package upload add the witness to the HTTP body.
func (p peerClient) StoreWitness(ctx context.Context, req *connect.Request[internalv1.StoreWitnessRequest]) (*connect.Response[internalv1.StoreWitnessResponse], error) {
	rest := connect.NewRequest(&internalv1.StoreWitnessRequest{Digest: req.Msg.GetDigest(), Job: req.Msg.GetJob(), Tenant: req.Msg.GetTenant()})
	maps.Copy(rest.Header(), req.Header())
	return upload.Call(ctx, p.PeerServiceClient.StoreWitness, rest, req.Msg.GetWitness())
}
