package api

import (
	"context"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/api/proto/rpp/internalv1/internalv1connect"
	"rpp-node/cluster/internal/transfer/upload"
)

// peerClient is the generated client of PeerService, except that it sends witnesses, circuits and large proofs without
// copying them. The generated client would make a copy for each voter, which no limit on memory counts.
type peerClient struct {
	internalv1connect.PeerServiceClient
}

// StoreWitness encodes the request without the witness, and lets package upload add the witness to the HTTP body.
func (p peerClient) StoreWitness(ctx context.Context, req *internalv1.StoreWitnessRequest) (*internalv1.StoreWitnessResponse, error) {
	rest := &internalv1.StoreWitnessRequest{Digest: req.GetDigest(), Job: req.GetJob(), Tenant: req.GetTenant()}
	return upload.Call(ctx, internalv1connect.PeerServiceStoreWitnessProcedure, p.PeerServiceClient.StoreWitness, rest, req.GetWitness())
}

// StoreCircuit is like StoreWitness for the body and the values of a circuit.
func (p peerClient) StoreCircuit(ctx context.Context, req *internalv1.StoreCircuitRequest) (*internalv1.StoreCircuitResponse, error) {
	rest := &internalv1.StoreCircuitRequest{
		Fingerprint: req.GetFingerprint(), ValuesDigest: req.GetValuesDigest(), PieceDigests: req.GetPieceDigests(), Tenant: req.GetTenant(),
	}
	return upload.CallWith(ctx, internalv1connect.PeerServiceStoreCircuitProcedure, p.PeerServiceClient.StoreCircuit, rest,
		upload.Field{Name: "body", Pieces: [][]byte{req.GetBody()}}, upload.Field{Name: "values", Pieces: [][]byte{req.GetValues()}})
}

// Receipt is like StoreWitness for a large proof file.
func (p peerClient) Receipt(ctx context.Context, req *internalv1.ReceiptRequest) (*internalv1.ReceiptResponse, error) {
	if len(req.GetProofFile()) < bulkBytesMin {
		return p.PeerServiceClient.Receipt(ctx, req)
	}
	rest := &internalv1.ReceiptRequest{Job: req.Job, ProofDigest: req.ProofDigest, AppliedIndex: req.AppliedIndex}
	return upload.CallWith(ctx, internalv1connect.PeerServiceReceiptProcedure, p.PeerServiceClient.Receipt, rest,
		upload.Field{Name: "proof_file", Pieces: [][]byte{req.ProofFile}})
}
