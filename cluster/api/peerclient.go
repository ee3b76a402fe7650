package api

import (
	"context"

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
func (p peerClient) StoreWitness(ctx context.Context, req *internalv1.StoreWitnessRequest) (*internalv1.StoreWitnessResponse, error) {
	rest := &internalv1.StoreWitnessRequest{Digest: req.GetDigest(), Job: req.GetJob(), Tenant: req.GetTenant()}
	return upload.Call(ctx, internalv1connect.PeerServiceStoreWitnessProcedure, p.PeerServiceClient.StoreWitness, rest, req.GetWitness())
}
